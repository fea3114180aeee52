using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks a service's autoscaling, in its own setting and in its labels.</summary>
internal static class AutoscaleValidation
{
    internal static void Check(ProblemCollector found, ServiceSpec spec)
    {
        found.Add(AutoscaleOptions.Table.Check(spec));
        if (AutoscaleOptions.Table.Effective(spec) is not { } config)
            return;
        var where = AutoscaleOptions.Table.Locate(spec);
        AutoscaleSignalValidation.Check(found, config, spec);
        if (spec.Mode.IsJob)
            found.Add(where, "a job cannot be autoscaled: its tasks run until they complete");
        else if (spec.Mode.IsGlobal)
            found.Add(where, "a global service cannot be autoscaled: it has one task on each node");
        else
            found.Add(OfMeasures(config, spec).Concat(OfData(config, spec)).Select(m => new Problem(where, m)));
    }

    private static IEnumerable<string> OfMeasures(AutoscaleConfig config, ServiceSpec spec)
    {
        if (config.Max > 0 && config.Min > config.Max)
            yield return $"autoscaling's min {config.Min} is above its max {config.Max}";
        if (config is { Memory: not null, MemoryBytes: not null })
            yield return "autoscaling's memory must be either a percentage or a size";
        if (config is { MeasuresTasks: false, Requests: null, Metric: null, Schedule: null or [] }
            && config.Max > Math.Max(1, config.Min ?? 1))
            yield return "autoscaling needs a measure: cpu, memory, requests, metric or schedule";
        var hasSize = spec.TaskTemplate.Resources is { Reservations.MemoryBytes: > 0 } or { Limits.MemoryBytes: > 0 };
        if (config.Memory is not null && !hasSize)
            yield return "autoscaling's memory is a share of the memory reservation or limit: set one of them, or give a size such as 512m";
        var isRouted = RouteLabels.Effective(spec, null).Routes.Any(route => route is { Redirect: null }) || TraefikLabels.AreUsedBy(spec);
        if (config.Requests is not null && !isRouted)
            yield return "autoscaling by requests needs a route to the service: the proxy counts them";
        if (config.Min != 0 || config.StartsWithoutRequests)
            yield break;
        if (!isRouted)
            yield return "autoscaling's min 0 needs a route, a schedule, or a metric in another service: nothing else starts it again";
        else if (spec.EndpointSpec is { Ports.Count: > 0 })
            yield return "autoscaling's min 0 cannot be combined with published ports: a connection to them does not start the service";
    }

    /// <summary>Replicas that come and go must be interchangeable. A single one keeps its data and address while it is stopped.</summary>
    private static IEnumerable<string> OfData(AutoscaleConfig config, ServiceSpec spec)
    {
        if (config.Max <= 1)
            yield break;
        if (KeptAddresses.AreUsedBy(spec))
            yield return "autoscaling above 1 replica cannot be combined with stable or fixed addresses: others rely on each slot";
        var setting = ReplicaSharing.FindSpreadSetting(spec);
        foreach (var mount in VolumeMounts.All(spec.TaskTemplate).Where(VolumeMounts.IsOwnable))
        {
            var hasData = VolumeMounts.NeedsOwner(mount) || (!mount.ReadOnly && VolumeMounts.Policy(mount).Data != VolumeDataMode.Local);
            var isShareable = ReplicaSharing.NeedsOneNode(mount);
            if (!hasData || mount.IsSharedFolder || (isShareable && setting is null))
                continue;
            yield return $"autoscaling above 1 replica would divide the data of volume {mount.Source} among tasks that come and go: "
                + (isShareable ? $"remove {setting}, {ReplicaSharing.Advice}, " : "")
                + "mount it read-only, or give it the setting \"data: local\" if each node may have its own";
        }
    }
}
