using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Protocol;

internal sealed class NetworksCodec : TableCodec
{
    public override bool IsIn(Assignments message) => message.Networks is not null;

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later with { Networks = later.Networks ?? earlier.Networks };
}

internal sealed class ClusterVolumesCodec : TableCodec
{
    public override bool IsIn(Assignments message) => message.ClusterVolumes is not null;

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later.Complete || IsIn(later) ? later : later with { ClusterVolumes = earlier.ClusterVolumes };
}

internal sealed class VolumesCodec : TableCodec
{
    private const int RecordBytes = 1500;

    private List<VolumeAssignment>? received;

    public override bool IsIn(Assignments message) => message.Volumes is not null;

    public override Assignments Split(Assignments message, MessageParts parts) => message.Volumes is not { } volumes
        ? message
        : message with { Volumes = parts.Split(volumes, Bytes, some => parts.Empty with { Volumes = some }) };

    internal override Assignments Assemble(Assignments message)
    {
        if (message is { Partial: true, Volumes: { } some })
            (received ??= []).AddRange(some);
        if (received is not { } earlier)
            return message;
        received = message.Partial ? received : null;
        return message with { Volumes = message.Partial ? null : [.. earlier, .. message.Volumes ?? []] };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later.Complete || IsIn(later) ? later : later with { Volumes = earlier.Volumes };

    /// <summary>Base64 makes the secrets a third larger.</summary>
    private static long Bytes(VolumeAssignment assignment) => RecordBytes + ModelJson.Write(assignment.Volume).Length
        + (2L * ((assignment.BackupPassword?.Data.Length ?? 0) + (assignment.BackupEnv?.Data.Length ?? 0)))
        + (assignment.RestoreAccess is { } access ? 2L * (access.Password.Length + access.Env.Length + access.Repository.Length) : 0);
}

internal sealed class ProxyCodec : TableCodec
{
    private ProxyChangeSet? changes;
    private Dictionary<ServiceId, IReadOnlyList<RouteBackend>>? backends;

    public override bool IsIn(Assignments message) => message.Proxy is not null || message.BackendChanges.Count > 0;

    public override Assignments Split(Assignments message, MessageParts parts)
    {
        if (!IsIn(message))
            return message;
        var first = parts.List.Count;
        var proxy = message.Proxy is not { } all ? null : all with
        {
            Routes = parts.Split(all.Routes, r => ModelJson.Write(r).Length, some => parts.Empty with { Proxy = new() { Routes = some } }),
            Certificates = parts.Split(all.Certificates, c => MessageParts.EntryBytes + (c.Chain?.Length ?? 0) + (c.Key?.Length ?? 0),
                some => parts.Empty with { Proxy = new() { Certificates = some } }),
        };
        var rest = parts.Split(message.BackendChanges, b => (long)MessageParts.EntryBytes * (1 + b.Added.Count + b.Removed.Count),
            some => parts.Empty with { BackendChanges = some });
        if (proxy is not { Complete: true } || parts.List.Count == first)
            return message with { Proxy = proxy, BackendChanges = rest };

        // The table is emptied before its first part, not after it.
        parts.List.Insert(first, parts.Empty with { Proxy = new() { Complete = true } });
        return message with { Proxy = proxy with { Complete = false }, BackendChanges = rest };
    }

    internal override Assignments Assemble(Assignments message)
    {
        if (message.Proxy is { } some)
            (changes ??= new()).Add(some);
        if (message.Proxy is { Complete: true })
            backends = null;
        if (message.BackendChanges.Count > 0)
            (changes ??= new()).Add(new() { Backends = [.. message.BackendChanges.Select(Apply)] });
        if (changes is not { } all)
            return message;
        changes = message.Partial ? changes : null;
        return message with { Proxy = message.Partial ? null : all.ToChanges(), BackendChanges = [] };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later.Complete ? later : later with { Proxy = ProxyChangeSet.Merge(earlier.Proxy, later.Proxy) };

    private RouteBackends Apply(BackendChanges difference)
    {
        (backends ??= []).Remove(difference.ServiceId, out var before);
        var now = SortedLists.Union(
            SortedLists.Except(before ?? [], difference.Removed, TableOrder.Backends), difference.Added, TableOrder.Backends);
        if (now.Count > 0)
            backends[difference.ServiceId] = now;
        return new() { ServiceId = difference.ServiceId, Backends = now, CanaryWeight = difference.CanaryWeight };
    }
}

internal sealed class EndpointsCodec : TableCodec
{
    private const int AddressSyntaxBytes = 5;

    private EndpointTable? table;

    public override bool IsIn(Assignments message) => message.Endpoints is not null || message.EndpointChanges is not null;

    /// <summary>All removals are applied before the first addition.</summary>
    public override Assignments Split(Assignments message, MessageParts parts)
    {
        if (message.EndpointChanges is not { } changes)
            return message;
        var none = new EndpointTable { Version = changes.Added.Version };
        var (before, additions) = (parts.List.Count, new List<EndpointTable>());
        var removed = LastChunk(changes.Removed ?? none, some => Add(some, none));
        var added = LastChunk(changes.Added, additions.Add);
        if (parts.List.Count == before && additions.Count == 0)
            return message;
        Add(removed, none);
        additions.ForEach(some => Add(null, some));
        return message with { EndpointChanges = new() { Added = added } };

        void Add(EndpointTable? less, EndpointTable more) =>
            parts.List.Add(parts.Empty with { EndpointChanges = new() { Removed = less, Added = more } });
    }

    internal override Assignments Assemble(Assignments message)
    {
        if (message.EndpointChanges is not { } changes)
            return message;
        table = changes.ApplyTo(table);
        return message with { EndpointChanges = null, Endpoints = message.Partial ? null : table };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        !IsIn(later) || earlier.Endpoints?.Version > later.Endpoints?.Version ? later with { Endpoints = earlier.Endpoints } : later;

    private static EndpointTable LastChunk(EndpointTable all, Action<EndpointTable> send) => all with
    {
        Ports = MessageParts.LastChunk(all.Ports, p => Bytes(p.Backends), some => send(new() { Version = all.Version, Ports = some })),
        Names = MessageParts.LastChunk(all.Names, n => Bytes(n.Addresses), some => send(new() { Version = all.Version, Names = some })),
        VirtualAddresses = MessageParts.LastChunk(
            all.VirtualAddresses, v => Bytes(v.Backends), some => send(new() { Version = all.Version, VirtualAddresses = some })),
    };

    private static long Bytes(IReadOnlyList<string> addresses) =>
        MessageParts.EntryBytes + addresses.Sum(address => address.Length + (long)AddressSyntaxBytes);
}

internal sealed class OverlayCodec : TableCodec
{
    private OverlayTable? table;

    public override bool IsIn(Assignments message) => message.Overlay is not null || message.OverlayChanges is not null;

    /// <summary>No endpoint or path is both removed and added, so their order does not matter.</summary>
    public override Assignments Split(Assignments message, MessageParts parts)
    {
        if (message.OverlayChanges is not { } changes)
            return message;
        var none = new OverlayTable { Port = 0 };
        var removed = changes.Removed is { } less ? Rest(less, some => new() { Removed = some, Added = none }) : null;
        return message with { OverlayChanges = new() { Removed = removed, Added = Rest(changes.Added, some => new() { Added = some }) } };

        OverlayTable Rest(OverlayTable all, Func<OverlayTable, OverlayChanges> wrap) => all with
        {
            Paths = parts.Split(
                all.Paths, _ => MessageParts.EntryBytes, some => parts.Empty with { OverlayChanges = wrap(none with { Paths = some }) }),
            Endpoints = parts.Split(all.Endpoints, _ => MessageParts.EntryBytes,
                some => parts.Empty with { OverlayChanges = wrap(none with { Endpoints = some }) }),
        };
    }

    internal override Assignments Assemble(Assignments message)
    {
        if (message.OverlayChanges is not { } changes)
            return message;
        table = changes.ApplyTo(table);
        return message with { OverlayChanges = null, Overlay = message.Partial ? null : table };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) => later with { Overlay = later.Overlay ?? earlier.Overlay };
}

internal sealed class RegistryCodec : TableCodec
{
    private RegistryTable? table;

    public override bool IsIn(Assignments message) => message.Registry is not null || message.RegistryChanges is not null;

    internal override Assignments Assemble(Assignments message)
    {
        if (message.RegistryChanges is not { } changes)
            return message;
        table = changes.ApplyTo(table);
        return message with { RegistryChanges = null, Registry = message.Partial ? null : table };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later with { Registry = later.Registry ?? earlier.Registry };
}

internal sealed class AccessCodec : TableCodec
{
    private AccessTable table = AccessTable.Empty;

    public override bool IsIn(Assignments message) => message.Access is not null || message.AccessChanges is not null;

    /// <summary>No entry is both removed and added, so their order does not matter.</summary>
    public override Assignments Split(Assignments message, MessageParts parts)
    {
        if (message.AccessChanges is not { } changes)
            return message;
        var removed = Rest(changes.Removed, some => new() { Removed = some });
        return message with { AccessChanges = new() { Removed = removed, Added = Rest(changes.Added, some => new() { Added = some }) } };

        AccessTable Rest(AccessTable all, Func<AccessTable, AccessChanges> wrap) => all with
        {
            Services = parts.Split(all.Services, service => ModelJson.Write(service).Length, some => Part(wrap(new() { Services = some }))),
            Members = parts.Split(all.Members, _ => MessageParts.EntryBytes, some => Part(wrap(new() { Members = some }))),
        };

        Assignments Part(AccessChanges some) => parts.Empty with { AccessChanges = some };
    }

    internal override Assignments Assemble(Assignments message)
    {
        if (message.AccessChanges is not { } changes)
            return message;
        table = changes.ApplyTo(table);
        return message with { AccessChanges = null, Access = message.Partial ? null : table };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        later.Complete || IsIn(later) ? later : later with { Access = earlier.Access };
}

internal sealed class LostEndpointsCodec : TableCodec
{
    private List<LostEndpoint>? received;

    public override bool IsIn(Assignments message) => message.LostEndpoints.Count > 0;

    public override Assignments Split(Assignments message, MessageParts parts) => !IsIn(message) ? message : message with
    {
        LostEndpoints = parts.Split(message.LostEndpoints, _ => MessageParts.EntryBytes, some => parts.Empty with { LostEndpoints = some }),
    };

    internal override Assignments Assemble(Assignments message)
    {
        if (message.Partial && IsIn(message))
            (received ??= []).AddRange(message.LostEndpoints);
        if (received is not { } earlier)
            return message;
        received = message.Partial ? received : null;
        return message with { LostEndpoints = message.Partial ? [] : [.. earlier, .. message.LostEndpoints] };
    }

    public override Assignments Merge(Assignments earlier, Assignments later) =>
        IsIn(earlier) ? later with { LostEndpoints = [.. earlier.LostEndpoints, .. later.LostEndpoints] } : later;
}
