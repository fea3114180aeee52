using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The services that hold each published port, and those that use each secret, config or volume. Removed ones do not.</summary>
internal sealed record ServiceReferences
{
    private BTreeMap<(long Port, ServiceId Service), bool> ByPort { get; init; } = BTreeMap<(long, ServiceId), bool>.Empty;
    private BTreeMap<ServiceIndex.NameKey, bool> ByPayload { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    /// <summary>By <see cref="VolumeMounts.Key"/>. True: the service claims the volume.</summary>
    private BTreeMap<ServiceIndex.NameKey, bool> ByVolume { get; init; } = BTreeMap<ServiceIndex.NameKey, bool>.Empty;

    internal static ServiceReferences Empty { get; } = new();

    /// <summary>The services with this port in their spec or their endpoint, in the order of the ids.</summary>
    internal IEnumerable<ServiceId> Publishing(long port) =>
        ByPort.From((port, default)).TakeWhile(entry => entry.Key.Port == port).Select(entry => entry.Key.Service);

    /// <summary>The services whose spec refers to a secret or a config with this id, in the order of the ids.</summary>
    internal IEnumerable<ServiceId> Using(string payload) =>
        ByPayload.From(new(payload, default)).TakeWhile(entry => entry.Key.Name == payload).Select(entry => entry.Key.Service);

    /// <summary>The services whose spec mounts the volume with this <see cref="VolumeMounts.Key"/>, in the order of the ids.</summary>
    internal IEnumerable<(ServiceId Service, bool IsClaim)> Mounting(string volume) =>
        ByVolume.From(new(volume, default)).TakeWhile(entry => entry.Key.Name == volume).Select(entry => (entry.Key.Service, entry.Value));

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

        var byVolume = ByVolume;
        if (!ReferenceEquals(before?.Spec, after?.Spec))
        {
            byVolume = SlotVolumes.Keys(before).Aggregate(byVolume, (map, use) => map.Remove(new(use.Key, id), batch));
            byVolume = SlotVolumes.Keys(after).Aggregate(byVolume, (map, use) => map.SetItem(new(use.Key, id), use.IsClaim, batch));
        }

        return byPort == ByPort && byPayload == ByPayload && byVolume == ByVolume
            ? this
            : new() { ByPort = byPort, ByPayload = byPayload, ByVolume = byVolume };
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
