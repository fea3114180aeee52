using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>The flags for a service's autoscaling.</summary>
internal sealed class AutoscaleFlags
{
    private const string Prefix = "--autoscale-";
    private const string Off = "none";

    private readonly Option<string?>[] options =
    [
        Flags.Text(Prefix + "min", "Least number of replicas (default 1; 0 = none while the routes have no requests)", "uint"),
        Flags.Text(Prefix + "max", "Greatest number of replicas", "uint"),
        Flags.Text(Prefix + "cpu", $"CPU for each replica, of its reservation, else its limit, else one CPU (or {Off})", "percent"),
        Flags.Text(Prefix + "memory", $"Memory for each replica: a size, or a share of its reservation, else its limit (or {Off})"),
        Flags.Text(Prefix + "requests", $"Requests a second for each replica, through the service's routes (or {Off})", "rate"),
        Flags.Text(Prefix + "cooldown", "Time for which the load must be lower before replicas are removed (default 2m)", "duration"),
        Flags.Text(Prefix + "warmup", "Time in which a new task's CPU and memory cannot add replicas (default 15s)", "duration"),
    ];

    private readonly Option<bool> none = Flags.Switch("--no-autoscale", "End autoscaling, and keep the present number of replicas");

    internal IEnumerable<Option> All => [.. options, none];

    /// <summary>An extension without the setting removes the old one; none at all would keep it.</summary>
    internal ServiceSpec Apply(Invocation call, ServiceSpec spec)
    {
        var given = Array.FindAll(options, option => call.Has(option));
        if (given.Length == 0 && !call.Get(none))
            return spec;
        if (spec.Labels.Keys.Any(AutoscaleLabels.IsLabel))
            throw new CommandException($"the labels {AutoscaleLabels.Prefix}.* set the service's autoscaling: change or remove them");
        if (given.Length > 0 && call.Get(none))
            throw new CommandException($"{none.Name} conflicts with {given[0].Name}");
        var (config, problems) = (spec.Orch?.Autoscale ?? new(), new List<string>());
        foreach (var option in given)
        {
            var (key, text) = (option.Name[Prefix.Length..], call.Get(option) ?? "");
            if ((text == Off ? Without(config, key) : AutoscaleOptions.Set(config, key, text)) is { } next)
                config = next;
            else
                problems.Add($"{option.Name} {AutoscaleOptions.DescribeInvalid(key, text)}");
        }

        return problems.Count > 0
            ? throw new CommandException(string.Join("; ", problems))
            : spec with { Orch = (spec.Orch ?? new()) with { Autoscale = call.Get(none) ? null : config } };
    }

    /// <summary>
    /// Completes an update of the service. The end of autoscaling keeps the count, because the one in the spec may be far below the load.
    /// </summary>
    /// <param name="statesReplicas">The user has given a number of replicas.</param>
    internal static ServiceSpec KeepCount(Service service, ServiceSpec spec, bool statesReplicas)
    {
        if (service.AutoscaleStatus is not { } status)
            return spec;
        if (AutoscaleLabels.Effective(spec) is null)
            return statesReplicas ? spec : spec with { Mode = ServiceFlags.Scaled(spec.Mode, status.Replicas) };
        return statesReplicas ? throw new CommandException(DescribeRefusal(service)) : spec;
    }

    /// <summary>The error for a number of replicas that autoscaling would overrule.</summary>
    internal static string DescribeRefusal(Service service) => service.Spec.Orch?.Autoscale is null
        ? $"{service.Spec.Name} is autoscaled: change or remove its labels {AutoscaleLabels.Prefix}.*"
        : $"{service.Spec.Name} is autoscaled: update it with {Prefix}min and {Prefix}max, or with --no-autoscale for a fixed number";

    private static AutoscaleConfig? Without(AutoscaleConfig config, string key) => key switch
    {
        "cpu" => config with { Cpu = null },
        "memory" => config with { Memory = null, MemoryBytes = null },
        "requests" => config with { Requests = null },
        _ => null,
    };
}
