using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The index of the services' virtual addresses and published ports.</summary>
internal sealed record ServiceEndpoints
{
    /// <summary>Swarm's range for the ports that the cluster chooses.</summary>
    internal const int FirstDynamicPort = 30000, LastDynamicPort = 32767;

    internal static ServiceEndpoints Empty { get; } = new();

    /// <summary>Includes those of services that are being removed.</summary>
    internal BTreeMap<NetworkId, NumberSet> VirtualAddresses { get; private init; } = BTreeMap<NetworkId, NumberSet>.Empty;

    /// <summary>The stable and the fixed addresses of slots, also while no task has them, unless their service is being removed.</summary>
    internal BTreeMap<NetworkId, NumberSet> Reserved { get; private init; } = BTreeMap<NetworkId, NumberSet>.Empty;

    /// <summary>By protocol: the ports of the dynamic range that services have or ask for, unless they are being removed.</summary>
    internal BTreeMap<string, NumberSet> DynamicPorts { get; private init; } = BTreeMap<string, NumberSet>.Empty;

    /// <summary>The services whose published ports are not those of their spec yet, unless they are being removed.</summary>
    internal BTreeMap<ServiceId, bool> AwaitingPorts { get; private init; } = BTreeMap<ServiceId, bool>.Empty;

    internal ServiceEndpoints With(EntryChange<ServiceId, Service> change)
    {
        var (id, before, after) = change;
        if (ReferenceEquals(before?.Endpoint, after?.Endpoint) && ReferenceEquals(before?.Spec.EndpointSpec, after?.Spec.EndpointSpec)
            && before?.PendingDelete == after?.PendingDelete && ReferenceEquals(before?.SlotAddresses, after?.SlotAddresses)
            && ReferenceEquals(before?.Spec.TaskTemplate, after?.Spec.TaskTemplate))
            return this;
        var awaiting = after is { PendingDelete: false } && !HasAllPorts(after)
            ? AwaitingPorts.SetItem(id, true)
            : AwaitingPorts.Remove(id);
        return Count(before, -1).Count(after, 1) with { AwaitingPorts = awaiting };
    }

    /// <summary>The service's part of <see cref="Reserved"/>.</summary>
    internal static IEnumerable<(NetworkId Network, InetAddress Address)> ReservedBy(Service service) => service.PendingDelete ? [] :
        from entry in (service.SlotAddresses ?? []).Select(a => (Network: a.NetworkId, Text: (string?)a.Addr))
            .Concat(service.Spec.TaskTemplate.Networks.Where(KeptAddresses.HasFixed).SelectMany(
                _ => NetworkFamilies.Both, (n, family) => (Network: new NetworkId(n.Target), Text: KeptAddresses.Fixed(n, family))))
        let address = InetAddress.ParseHost(entry.Text)
        where address is not null
        select (entry.Network, address.Value);

    /// <summary>
    /// The ports in the spec, and those that the allocator chose for it. Ports that were chosen for an earlier spec do not count.
    /// </summary>
    internal static IEnumerable<PortConfig> HeldPorts(Service service)
    {
        var wanted = service.Spec.EndpointSpec?.Ports ?? [];
        var open = wanted.Where(w => w.PublishedPort == 0).Select(w => (w.TargetPort, w.Protocol, w.PublishMode)).ToHashSet();
        return wanted.Concat(service.Endpoint.Ports.Where(p => open.Contains((p.TargetPort, p.Protocol, p.PublishMode))));
    }

    private static bool HasAllPorts(Service service)
    {
        var spec = service.Spec.EndpointSpec ?? new();
        return service.Endpoint.Spec.Mode == spec.Mode && service.Endpoint.Spec.Ports.SequenceEqual(spec.Ports)
            && service.Endpoint.Ports.Count == spec.Ports.Count && service.Endpoint.Ports.All(IsSettled);
    }

    /// <summary>Whether the allocator has no number to choose for the port.</summary>
    internal static bool IsSettled(PortConfig port) => port.PublishedPort != 0 || port.IsChosenByNode;

    private static BTreeMap<TKey, NumberSet> Count<TKey>(BTreeMap<TKey, NumberSet> sets, TKey key, UInt128 number, int sign)
        where TKey : IComparable<TKey>
    {
        var set = (sets.GetValueOrDefault(key) ?? NumberSet.Empty).With(number, sign);
        return sets.SetOrRemove(key, set.IsEmpty ? null : set);
    }

    private ServiceEndpoints Count(Service? service, int sign)
    {
        if (service is null)
            return this;
        var (addresses, ports) = (VirtualAddresses, DynamicPorts);
        foreach (var given in service.Endpoint.VirtualIps)
        {
            if (InetAddress.ParseHost(given.Addr) is { } address)
                addresses = Count(addresses, given.NetworkId, address.Number, sign);
        }

        foreach (var port in service.PendingDelete ? [] : service.Endpoint.Ports.Concat(service.Spec.EndpointSpec?.Ports ?? []))
        {
            if (port.PublishedPort is >= FirstDynamicPort and <= LastDynamicPort)
                ports = Count(ports, port.Protocol, (uint)port.PublishedPort, sign);
        }

        var reserved = ReservedBy(service).Aggregate(Reserved, (sets, entry) => Count(sets, entry.Network, entry.Address.Number, sign));
        return this with { VirtualAddresses = addresses, DynamicPorts = ports, Reserved = reserved };
    }
}
