using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The effect of autoscaling on the flags that set a number of replicas.</summary>
internal static class AutoscaleFlags
{
    /// <summary>
    /// Completes an update of the service. The end of autoscaling keeps the count, because the one in the spec may be far below the load.
    /// </summary>
    /// <param name="statesReplicas">The user has given a number of replicas.</param>
    internal static ServiceSpec KeepCount(Service service, ServiceSpec spec, bool statesReplicas)
    {
        if (service.AutoscaleStatus is not { } status)
            return spec;
        if (AutoscaleOptions.Effective(spec) is null)
            return statesReplicas ? spec : spec with { Mode = ServiceFlags.Scaled(spec.Mode, status.Replicas) };
        return statesReplicas ? throw new CommandException(DescribeRefusal(service)) : spec;
    }

    /// <summary>The error for a number of replicas that autoscaling would overrule.</summary>
    internal static string DescribeRefusal(Service service) => service.Spec.Orch?.Autoscale is null
        ? $"{service.Spec.Name} is autoscaled: change or remove its labels {AutoscaleOptions.Table.Prefix}.*"
        : $"{service.Spec.Name} is autoscaled: update it with --autoscale-min and --autoscale-max, "
            + "or with --no-autoscale for a fixed number";
}
