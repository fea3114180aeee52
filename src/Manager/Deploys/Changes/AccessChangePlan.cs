using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Says what a change does to the services' <c>allow</c>.</summary>
internal static class AccessChangePlan
{
    /// <summary>The services and ports that are open to all after the change. To open a database's default, a file has to say so.</summary>
    internal static IEnumerable<ClusterProblem> ListLosses(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change is { Before: not null, After.PendingDelete: false } && !ReferenceEquals(change.Before.Spec, change.After.Spec)
        let opened = ListOpened(change.Before!.Spec, change.After!.Spec).ToList()
        where opened.Count > 0
        select ProblemTypes.AllowRemoved.On(ProblemSubject.For(change.After!), ("opened", string.Join(" and ", opened)));

    /// <summary>A name of another stack may be a mistake, which would show only as a connection that hangs.</summary>
    internal static IEnumerable<string> ListUnknownNames(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change.After is { PendingDelete: false } && !StackLifetime.IsOfPreview(after, change.After.Spec.Labels)
        let spec = change.After!.Spec
        from name in (spec.Orch?.Allow ?? []).Except(change.Before?.Spec.Orch?.Allow ?? [], StringComparer.Ordinal)
        where AllowedServices.FindPrefix(name) is null && !AccessTablePlan.ListNamed(after, name).Any()
        where !name.StartsWith($"{StackNames.FromLabels(spec.Labels)}_", StringComparison.Ordinal)
        select $"service {spec.Name} allows {name}, which does not exist. It is admitted once it does, on a network that both share";

    private static IEnumerable<string> ListOpened(ServiceSpec old, ServiceSpec spec)
    {
        if (old.Orch?.Allow.Count > 0 && !(spec.Orch?.Allow.Count > 0))
            yield return "all tasks on its networks";
        var closed = (old.EndpointSpec?.Ports ?? []).Where(AllowedClients.IsStated).ToLookup(port => (port.TargetPort, port.Protocol));
        foreach (var port in (spec.EndpointSpec?.Ports ?? []).Except(old.EndpointSpec?.Ports ?? []).Where(IsOpen))
        {
            if (closed.Contains((port.TargetPort, port.Protocol)))
                yield return $"{(port.Allow.Count > 0 ? "all private addresses" : "all clients")} at its port {port.PublishedPort}";
        }

        static bool IsOpen(PortConfig port) => !AllowedClients.IsStated(port) && port.HostIp is not ("127.0.0.1" or "::1");
    }
}
