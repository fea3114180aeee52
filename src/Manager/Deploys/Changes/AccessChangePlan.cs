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

    /// <summary>A refused connection only hangs, so a change says whom it refuses.</summary>
    internal static IEnumerable<string> ListNotices(ClusterState before, ClusterState after) => (
        from change in after.Services.ChangesSince(before.Services)
        where change.After is { PendingDelete: false } && !ReferenceEquals(change.Before?.Spec, change.After.Spec)
        let old = change.Before?.Spec ?? new()
        let spec = change.After!.Spec
        from notice in ListUnknownNames(after, old, spec).Concat(ListRefused(after, old, spec)).Concat(ListDefaults(old, spec))
        select notice).Distinct(StringComparer.Ordinal);

    /// <summary>The file's own keys are checked with the file, and a preview shares no network with other stacks.</summary>
    private static IEnumerable<string> ListUnknownNames(ClusterState after, ServiceSpec old, ServiceSpec spec) =>
        from name in AllowOf(spec).Except(AllowOf(old), StringComparer.Ordinal)
        where AllowedServices.FindPrefix(name) is null && !AccessTablePlan.ListNamed(after, name).Any()
        where !name.StartsWith($"{StackNames.FromLabels(spec.Labels)}_", StringComparison.Ordinal)
        where !StackLifetime.IsOfPreview(after, spec.Labels)
        select $"service {spec.Name} allows {name}, but no service has that full name. It is admitted once it exists";

    /// <summary>A service usually connects to those that it waits for.</summary>
    private static IEnumerable<string> ListRefused(ClusterState after, ServiceSpec old, ServiceSpec spec)
    {
        var dependents = AllowOf(spec).SequenceEqual(AllowOf(old)) ? [] : after.ServiceIndex.DependentsOf(spec.Name);
        var needed = DependenciesOf(spec).Except(DependenciesOf(old)).Select(after.ServiceIndex.Named).OfType<Service>();
        var pairs = dependents.Select(one => (Client: one.Spec, Server: spec))
            .Concat(needed.Select(one => (Client: spec, Server: one.Spec)));
        return from pair in pairs
               let allow = AllowOf(pair.Server)
               where allow.Count > 0 && !pair.Server.Mode.IsJob && !allow.Any(entry => AllowedServices.Matches(entry, pair.Client.Name))
               select $"service {pair.Client.Name} depends on {pair.Server.Name}, whose \"allow\" does not name it, so it cannot connect there";
    }

    private static IEnumerable<string> ListDefaults(ServiceSpec old, ServiceSpec spec) =>
        from port in (spec.EndpointSpec?.Ports ?? []).Where(AllowedClients.HasDefault).Except(old.EndpointSpec?.Ports ?? [])
        let numbers = $"{(port.PublishedPort == 0 ? "" : port.PublishedPort)}:{port.TargetPort}"
        select $"port {numbers.TrimStart(':')} of service {spec.Name} is a database's, so it admits only private addresses. "
            + $"To open it, name its clients in \"x-orch.allow\", or publish it to all IPv4 clients as 0.0.0.0:{numbers}";

    private static IReadOnlyList<string> AllowOf(ServiceSpec spec) => spec.Orch?.Allow ?? [];

    private static IEnumerable<string> DependenciesOf(ServiceSpec spec) => (spec.Orch?.DependsOn ?? []).Select(one => one.Service);

    private static IEnumerable<string> ListOpened(ServiceSpec old, ServiceSpec spec)
    {
        if (AllowOf(old).Count > 0 && AllowOf(spec).Count == 0)
            yield return "all tasks on its networks";
        var closed = (old.EndpointSpec?.Ports ?? []).Where(AllowedClients.IsStated).ToLookup(port => (port.TargetPort, port.Protocol));
        foreach (var port in (spec.EndpointSpec?.Ports ?? []).Except(old.EndpointSpec?.Ports ?? []).Where(IsOpen))
        {
            var clients = AllowedClients.HasDefault(port) ? "all private addresses" : "all clients";
            if (closed.Contains((port.TargetPort, port.Protocol)))
                yield return $"{clients} at its port {port.PublishedPort}";
        }

        static bool IsOpen(PortConfig port) => !AllowedClients.IsStated(port) && port.HostIp is not ("127.0.0.1" or "::1");
    }
}
