using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The services that hold each published port, and those that use each secret or config. Removed services hold nothing.</summary>
internal sealed record ServiceReferences
{
    private BTreeMap<(long Port, ServiceId Service), bool> ByPort { get; init; } = BTreeMap<(long, ServiceId), bool>.Empty;
    private BTreeMap<ServiceIndex.NameKey, bool> ByPayload { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    internal static ServiceReferences Empty { get; } = new();

    /// <summary>The services with this port in their spec or their endpoint, in the order of the ids.</summary>
    internal IEnumerable<ServiceId> Publishing(long port) =>
        ByPort.From((port, default)).TakeWhile(entry => entry.Key.Port == port).Select(entry => entry.Key.Service);

    /// <summary>The services whose spec refers to a secret or a config with this id, in the order of the ids.</summary>
    internal IEnumerable<ServiceId> Using(string payload) =>
        ByPayload.From(new(payload, default)).TakeWhile(entry => entry.Key.Name == payload).Select(entry => entry.Key.Service);

    internal ServiceReferences With(EntryChange<ServiceId, Service> change)
    {
        var id = change.Key;
        var before = change.Before is { PendingDelete: false } ? change.Before : null;
        var after = change.After is { PendingDelete: false } ? change.After : null;
        var (byPort, byPayload, batch) = (ByPort, ByPayload, new EditBatch());
        if (!ReferenceEquals(before?.Spec.EndpointSpec, after?.Spec.EndpointSpec)
            || !ReferenceEquals(before?.Endpoint.Ports, after?.Endpoint.Ports))
        {
            byPort = Ports(before).Aggregate(byPort, (map, port) => map.Remove((port, id), batch));
            byPort = Ports(after).Aggregate(byPort, (map, port) => map.SetItem((port, id), true, batch));
        }

        if (!ReferenceEquals(before?.Spec.TaskTemplate, after?.Spec.TaskTemplate))
        {
            byPayload = Payloads(before).Aggregate(byPayload, (map, payload) => map.Remove(new(payload, id), batch));
            byPayload = Payloads(after).Aggregate(byPayload, (map, payload) => map.SetItem(new(payload, id), true, batch));
        }

        return byPort == ByPort && byPayload == ByPayload ? this : new() { ByPort = byPort, ByPayload = byPayload };
    }

    private static IEnumerable<long> Ports(Service? service) => service is null
        ? []
        : (service.Spec.EndpointSpec?.Ports ?? []).Concat(service.Endpoint.Ports).Select(p => (long)p.PublishedPort).Where(p => p != 0);

    private static IEnumerable<string> Payloads(Service? service) => PayloadsOf(service?.Spec.TaskTemplate);

    /// <summary>The ids of the template's secrets and configs.</summary>
    internal static IEnumerable<string> PayloadsOf(TaskSpec? template) => template?.ContainerSpec is { } container
        ? container.Secrets.Select(r => r.SecretId).Concat(container.Configs.Select(r => r.ConfigId))
        : [];
}
