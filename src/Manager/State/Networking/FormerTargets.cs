using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Networking;

/// <summary>
/// A task gets the connections to a port of the routing mesh on the target port that it was created with. The service keeps the former
/// targets by spec version (<see cref="Service.FormerPorts"/>), so tasks store nothing.
/// </summary>
internal static class FormerTargets
{
    /// <summary>The former ports that the service has with its next spec; null instead of an empty list.</summary>
    /// <param name="version">The version of that spec.</param>
    internal static IReadOnlyList<FormerPort>? After(Service service, ServiceSpec next, ulong version, IEnumerable<ServiceTask> tasks)
    {
        if (ReferenceEquals(service.Spec.EndpointSpec, next.EndpointSpec) || next.Mode.IsJob)
            return service.FormerPorts;
        var (present, history) = (MeshPorts(service.Spec).ToLookup(p => p.PublishedPort), ByPort(service));
        var all = new List<FormerPort>();
        foreach (var port in MeshPorts(next).DistinctBy(Key))
        {
            // A port that moves to other addresses of the host is still the same port.
            if (present[port.PublishedPort].Where(port.ConflictsWith).MinBy(p => p.TargetPort != port.TargetPort) is not { } old)
                continue;
            all.AddRange(history[Key(old)].Select(former => former with { Port = port with { TargetPort = former.Port.TargetPort } }));
            if (old.TargetPort != port.TargetPort)
                all.Add(new() { Port = port with { TargetPort = old.TargetPort }, UntilVersion = version });
        }

        return InUse(all, tasks) is { Count: > 0 } used ? used : null;
    }

    /// <summary>The former ports that are left after an update: none, unless it has left out some tasks.</summary>
    internal static IReadOnlyList<FormerPort>? AfterUpdate(Service service, IEnumerable<ServiceTask> tasks) =>
        service.FormerPorts is not null && tasks.Where(t => t.IsLive).DistinctBy(VersionOf).Any(t => AreUsedBy(service, t))
            ? service.FormerPorts
            : null;

    /// <summary>Whether a port leads to another target on the task than the service's spec says.</summary>
    internal static bool AreUsedBy(Service service, ServiceTask task)
    {
        var version = VersionOf(task);
        if (service.FormerPorts?.Any(former => version < former.UntilVersion) != true)
            return false;
        var history = ByPort(service);
        return MeshPorts(service.Spec).Any(
            port => history[Key(port)].FirstOrDefault(f => version < f.UntilVersion) is { } own && own.Port.TargetPort != port.TargetPort);
    }

    /// <summary>
    /// The targets of the service's allocated ports, each with the spec versions whose tasks have it. The ranges of one port leave out no
    /// version. <c>Until</c> is null for the present target.
    /// </summary>
    internal static IEnumerable<(PortConfig Port, ulong? Since, ulong? Until)> Ranges(Service service)
    {
        var history = ByPort(service);
        foreach (var port in service.Endpoint.Ports.Where(p => p.PublishMode == "ingress"))
        {
            ulong? since = null;
            foreach (var former in history[Key(port)])
            {
                yield return (port with { TargetPort = former.Port.TargetPort }, since, former.UntilVersion);
                since = former.UntilVersion;
            }

            yield return (port, since, null);
        }
    }

    private static List<FormerPort> InUse(List<FormerPort> all, IEnumerable<ServiceTask> tasks)
    {
        if (all.Count == 0)
            return all;
        var versions = tasks.Where(t => t.IsLive).Select(VersionOf).ToHashSet();
        return
        [
            .. all.GroupBy(former => Key(former.Port)).SelectMany(
                port => port.Where(former => versions.Any(v => ReferenceEquals(port.FirstOrDefault(f => v < f.UntilVersion), former)))),
        ];
    }

    private static ulong VersionOf(ServiceTask task) => task.SpecVersion?.Index ?? 0;

    /// <summary>A port without a number gets another one when its target changes, so it has no former targets.</summary>
    private static IEnumerable<PortConfig> MeshPorts(ServiceSpec spec) =>
        (spec.EndpointSpec?.Ports ?? []).Where(p => p is { PublishMode: "ingress", PublishedPort: not 0 });

    private static ILookup<(int, string, string), FormerPort> ByPort(Service service) =>
        (service.FormerPorts ?? []).ToLookup(former => Key(former.Port));

    private static (int, string, string) Key(PortConfig port) => (port.PublishedPort, port.Protocol, port.HostIp ?? "");
}
