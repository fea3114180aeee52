using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Access;

/// <summary>
/// Keeps the tables of <see cref="BridgeAccessRules"/> and <see cref="PortAccessRules"/> in the kernel. A host that needs none has none.
/// Only the network thread uses this object.
/// </summary>
internal sealed class AccessFilter(LinkNames names, NetlinkSocket netfilter, NetworkOptions options)
{
    private readonly KernelTable bridge = new(NftFamily.Bridge);
    private readonly KernelTable[] ports = [new(NftFamily.Ipv4), .. NetSysctl.HasIpv6 ? [new(NftFamily.Ipv6)] : Array.Empty<KernelTable>()];

    /// <summary>The ports for which <see cref="ports"/> were planned last.</summary>
    private List<(PortRule, bool)> planned = [];

    internal AccessPolicy Policy { get; set; } = AccessPolicy.Empty;

    private string Table => names.Table + "-access";

    private IEnumerable<KernelTable> All => ports.Prepend(bridge);

    /// <summary>The next change writes the whole tables: another program has changed one.</summary>
    internal void Invalidate()
    {
        foreach (var table in All)
            table.Content = null;
    }

    internal AccessInputs Describe(HostState state) => new(names, Policy, state.Sandboxes.Values, state.Services.Ports)
    {
        ClusterNetworks = state.Networks.Values.Where(one => one.Network.IsOfCluster).Select(one => one.Network.Id).ToHashSet(),
        InternalNetworks = state.Networks.Values.Select(one => one.Network).Where(IsInternal).Select(network => network.Id).ToHashSet(),
        DefaultAddress = options.HostAddress, MetadataAddresses = options.MetadataAddresses,
    };

    /// <summary>Follows the policy and the containers. <see cref="Reconcile"/> and <see cref="Require"/> report a failure.</summary>
    internal void Follow(HostState state)
    {
        var isUnused = Policy.Table.Services.Count == 0 && !state.Sandboxes.Values.Any(file => IsConfined(state, file));
        if (isUnused && All.All(table => table.Content is { IsEmpty: true }))
            return;
        var host = Describe(state);
        Write(bridge, BridgeAccessRules.Plan(host));
        WritePorts(host);
    }

    /// <summary>Follows the published ports alone. Most changes of them are changes of backends, which concern no rule.</summary>
    internal void FollowPorts(HostState state, ImmutableArray<PublishedPort> published)
    {
        if (!Policy.Ports.IsEmpty && Describe(state) with { Published = published } is var host && !host.ListPorts().SequenceEqual(planned))
            WritePorts(host);
    }

    /// <summary>A container that a rule concerns must not start without it.</summary>
    /// <exception cref="NetworkException">The kernel has refused the rules.</exception>
    internal void Require(HostState state, SandboxFile file)
    {
        if (IsConfined(state, file) || Policy.Table.Services.Any(service => service.Id.Value == file.Request.Service))
            ThrowIfFailed();
    }

    /// <exception cref="NetworkException">The kernel refuses the rules.</exception>
    internal void Reconcile(HostState state)
    {
        if (All.Any(table => table.Content is null))
            Follow(state);
        ThrowIfFailed();
    }

    /// <summary>The packets that each rule has refused since it was written.</summary>
    internal List<(AccessRule Rule, long Packets)> Count() =>
    [
        .. from table in All
           where table.Content is { IsEmpty: false }
           let counts = NftCounters.ByChain(netfilter, table.Family, Table)
           from rule in table.Content!.Rules
           group counts.GetValueOrDefault(rule.Chain) by rule with { Chain = "" } into same
           select (same.Key, same.Sum()),
    ];

    internal void Delete()
    {
        Policy = AccessPolicy.Empty;
        foreach (var table in All)
            Write(table, new());
        ThrowIfFailed();
    }

    private static bool IsInternal(HostNetwork? network) => network is { Internal: true, IsOfCluster: true };

    private bool IsConfined(HostState state, SandboxFile container) => container.Request.IsPreview
        || Policy.ClosesMetadata(container.Request)
        || container.Sandbox.Endpoints.Any(endpoint => IsInternal(state.Networks.GetValueOrDefault(endpoint.NetworkId)?.Network));

    private void ThrowIfFailed()
    {
        if (All.Select(table => table.Failure).FirstOrDefault(failure => failure is not null) is { } error)
            throw new NetworkException($"the kernel refuses the rules about who may connect: {error.Message}", error);
    }

    private void WritePorts(AccessInputs host)
    {
        planned = host.ListPorts();
        foreach (var (table, family) in ports.Zip(IpFamilies.Both))
            Write(table, PortAccessRules.Plan(host, family));
    }

    private void Write(KernelTable table, PlannedTable wanted)
    {
        var isDone = table.Content is { IsEmpty: false } before && !wanted.IsEmpty ? TryChange(table.Family, before, wanted)
            : wanted.IsEmpty && (table.Content?.IsEmpty ?? !Exists(table.Family));
        table.Failure = isDone ? null : netfilter.TryExecute(Replace(table.Family, wanted));
        table.Content = table.Failure is null ? wanted : null;
    }

    private bool Exists(NftFamily family) => NftDump.Tables(netfilter).Any(table => (table.Family, table.Name) == (family, Table));

    /// <summary>False if another program has changed the table.</summary>
    private bool TryChange(NftFamily family, PlannedTable before, PlannedTable wanted)
    {
        var batch = new NftBatch(Table, family);
        return !wanted.WriteChanges(batch, before) || netfilter.TryExecute(batch.Finish()) is null;
    }

    private NetlinkBatch Replace(NftFamily family, PlannedTable wanted)
    {
        var batch = new NftBatch(Table, family);
        batch.AddTable(); // prevents an error if it does not exist
        batch.DeleteTable();
        if (!wanted.IsEmpty)
        {
            batch.AddTable();
            wanted.WriteChanges(batch, new());
        }

        return batch.Finish();
    }

    private sealed class KernelTable(NftFamily family)
    {
        internal NftFamily Family => family;

        /// <summary>Null: unknown.</summary>
        internal PlannedTable? Content { get; set; }

        internal LinuxException? Failure { get; set; }
    }
}
