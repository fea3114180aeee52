using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Drivers;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.Reconciliation;
using Orchestrator.Worker.Network.Resets;
using Orchestrator.Worker.Network.Sandboxes;
using Orchestrator.Worker.Network.Services;
using Orchestrator.Worker.Network.Setup;
using Orchestrator.Worker.Network.State;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Worker.Network.Host;

/// <summary>
/// The host's networks. One thread, inside the host's network namespace, owns the state and talks to the kernel. Calls to the shim are
/// awaited outside that thread.
/// </summary>
internal sealed partial class HostNetworks : INetworks, IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private readonly ILogger<HostNetworks> log;
    private readonly HostKernel kernel;
    private readonly HostState state;
    private readonly NetworkStore store;
    private readonly DnsShimClient dns;
    private readonly NamePublisher names;
    private readonly PortForwarding forwarding;
    private readonly PortReservations ports;
    private readonly NetworkSetup networks;
    private readonly HostReconciler reconciler;
    private readonly HostCleanUp cleanUp;
    private readonly TunnelUpdater tunnels;
    private readonly HostSandboxes sandboxes;
    private readonly SandboxConnections changes;
    private readonly RunningConnections connections;
    private readonly PluginHoldStore holds;
    private readonly PluginHoldReleaser releaser;
    private readonly AddressReplay replay;
    private readonly NodeDiscovery discovery;
    private readonly PathMtuLoop pathMtus;
    private readonly PluginNetworks pluginNetworks;
    private readonly SandboxSetup setup;
    private readonly ServiceAddresses addresses;
    private readonly ConntrackFlusher lost;
    private readonly ConnectionResetter resetter;
    private readonly AccessUpdater access;
    private readonly PublishLoop publishing;
    private readonly EjectedBackends ejected;
    private readonly TimeProvider time;
    private readonly SandboxSockets sockets = new();
    private readonly WarmNamespaces warm;
    private readonly bool keepsRecords;
    private readonly IPAddress? hostAddress;

    private HostNetworks(NetworkOptions options, HostKernel kernel, IShimCaller shim, TimeProvider time, ILogger<HostNetworks> log)
    {
        this.kernel = kernel;
        this.log = log;
        this.time = time;
        state = new() { Routing = options.Routing };
        keepsRecords = options.KeepsRecords;
        hostAddress = options.HostAddress;
        store = new NetworkStore(
            Path.Combine(options.DataRoot, "network"), new CorruptRecordStore(CorruptRecordStore.FolderOf(options.DataRoot), log));
        dns = new DnsShimClient(shim);
        names = new NamePublisher(state, kernel.Thread, dns);
        kernel.Tunnels.Applied = table => kernel.FastPath.FollowTunnels(table, state.Sandboxes.Values);
        lost = new ConntrackFlusher(kernel.Thread, FlushUnreplied, time, log);
        resetter = new ConnectionResetter(state, kernel, time, log);
        access = new AccessUpdater(state, kernel, store, resetter);
        forwarding = new PortForwarding(state, kernel, store, lost.ScheduleFlush);
        ports = new PortReservations(state, kernel, forwarding, new PortShimClient(shim), log) { Conflicts = new(options.Conditions, log) };
        networks = new NetworkSetup(state, kernel, store, forwarding, log) { Pools = options.Pools };
        reconciler = new HostReconciler(state, kernel, forwarding, options.Conditions, log);
        pathMtus = new PathMtuLoop(kernel, time, log);
        cleanUp = new HostCleanUp(state, kernel, time);
        tunnels = new TunnelUpdater(kernel, UseTunnels, () => reconciler.Reconcile(HostChanges.Links), time, log);
        addresses = new ServiceAddresses(state, kernel, lost.ScheduleFlush, log);
        ejected = new EjectedBackends(state, kernel, time, log);
        publishing = new PublishLoop(PublishAsync, () => Task.Delay(names.Pause, time));
        changes = new SandboxConnections(state, kernel, store, forwarding);
        var wayOut = new DefaultGateway(state, networks, changes);
        sandboxes = new HostSandboxes(state, kernel, store, forwarding, addresses) { DefaultGateway = wayOut };
        holds = new PluginHoldStore(Path.Combine(options.DataRoot, "network", "plugins"),
            new CorruptRecordStore(CorruptRecordStore.FolderOf(options.DataRoot), log));
        releaser = new PluginHoldReleaser(holds, options.Plugins, log);
        pluginNetworks = new PluginNetworks(options.Plugins, holds, releaser, kernel.Thread, networks);
        replay = new AddressReplay(options.Plugins, log);
        discovery = new NodeDiscovery(options.Plugins, holds);
        var plugged = new PluginEndpoints(options.Plugins, holds, releaser, replay);
        connections = new RunningConnections(kernel.Thread, changes, wayOut, plugged);
        setup = new SandboxSetup(kernel.Thread, sandboxes, ports, dns, plugged) { Publish = PublishAgainAsync };
        warm = new WarmNamespaces(options.WarmSandboxes, options.MakeOwned, time, log);
        Firewall = new FirewallMonitor(kernel, options, time, log);
        Prober = new(state, kernel, Firewall, time);
    }

    internal FirewallMonitor Firewall { get; }

    internal PublicAddress PublicAddress => kernel.PublicAddress;

    internal Tracing.NetworkProber Prober { get; }

    /// <summary>Opens the host's networks. <see cref="RecoverAsync"/> then takes over what an earlier daemon left.</summary>
    internal static async Task<HostNetworks> OpenAsync(
        NetworkOptions options, IShimCaller shim, TimeProvider time, ILogger<HostNetworks> log)
    {
        var opened = await HostKernel.OpenAsync(options, log);
        try
        {
            return new HostNetworks(options, opened, shim, time, log);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    public Task<HostNetwork> EnsureNetworkAsync(HostNetwork network, CancellationToken stop) =>
        network.Plugins is null ? kernel.Thread.RunAsync(() => networks.Ensure(network)) : pluginNetworks.CreateAsync(network);

    public async Task RemoveNetworkAsync(string id, CancellationToken stop)
    {
        await kernel.Thread.RunAsync(() => networks.Remove(id));
        await releaser.ReleaseHoldAsync(holds.Find(id)?.Id);
    }

    public Task<IReadOnlyList<HostNetwork>> ListNetworksAsync(CancellationToken stop)
        => kernel.Thread.RunAsync<IReadOnlyList<HostNetwork>>(() => [.. state.Networks.Values.Select(network => network.Network)]);

    /// <summary>Counts what the networks carry now.</summary>
    internal Task<NetworkCounts> CountAsync() => kernel.Thread.RunAsync(() => new NetworkCounts(
        state.Networks.Count, state.Sandboxes.Values.Sum(file => file.Sandbox.Endpoints.Length), forwarding.Count,
        ejected.Backends().Count, state.Ejected.Count) { Repairs = reconciler.Repairs, Refused = kernel.Access.Count() });

    /// <summary>Lists the ranges that this host uses besides the cluster's networks, which therefore cannot use them here.</summary>
    internal Task<IReadOnlyList<TakenRange>> ListUsedRangesAsync() => kernel.Thread.RunAsync(networks.Ranges.BesideCluster);

    internal Task<IReadOnlyList<string>> ListOwnAddressesAsync() => kernel.Thread.RunAsync(networks.Ranges.OwnAddresses);

    public async Task<Sandbox> AttachAsync(SandboxRequest request, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        await Firewall.WaitForRepairAsync(stop);
        using var ns = await warm.TakeAsync(request.OwnerPath);
        return await setup.AttachAsync(request, ns, stop);
    }

    public Task DetachAsync(string sandboxId, CancellationToken stop) => setup.DetachAsync(sandboxId, stop);

    public async Task<Sandbox> ConnectAsync(string sandboxId, EndpointRequest endpoint, CancellationToken stop)
        => await UpdateNamesAsync(await connections.ConnectAsync(sandboxId, endpoint), stop);

    public async Task<Sandbox> DisconnectAsync(string sandboxId, string networkId, CancellationToken stop)
        => await UpdateNamesAsync(await connections.DisconnectAsync(sandboxId, networkId), stop);

    public Task SetLinksAsync(string sandboxId, ImmutableArray<LinkTarget> targets, CancellationToken stop) =>
        kernel.Thread.RunAsync(() => changes.SetLinks(sandboxId, targets));

    public Task<IReadOnlyDictionary<string, Sandbox>> ListSandboxesAsync(CancellationToken stop)
        => kernel.Thread.RunAsync<IReadOnlyDictionary<string, Sandbox>>(
            () => state.Sandboxes.ToDictionary(file => file.Key, file => file.Value.Sandbox, StringComparer.Ordinal));

    public async Task<ImmutableHashSet<ContainerPort>> ListListeningPortsAsync(string sandboxId, CancellationToken stop) =>
        await sockets.ListeningPortsAsync(kernel.NetnsPath(sandboxId), await kernel.Thread.RunAsync(() => state.HasOnlyIpv6(sandboxId)));

    public async Task<ImmutableHashSet<ContainerPort>> ListLocalOnlyPortsAsync(string sandboxId, CancellationToken stop)
    {
        var (hasOnlyIpv6, hasIpv6) = await kernel.Thread.RunAsync(() => (state.HasOnlyIpv6(sandboxId), state.HasIpv6(sandboxId)));
        return await sockets.LocalOnlyPortsAsync(kernel.NetnsPath(sandboxId), hasIpv6 && !hasOnlyIpv6 ? null : hasOnlyIpv6);
    }

    public Task<ClientActivity> ReadClientsAsync(string sandboxId, CancellationToken stop) =>
        sockets.ClientsAsync(kernel.NetnsPath(sandboxId));

    public Task ApplyTunnelsAsync(TunnelTable table, CancellationToken stop) => tunnels.UseAsync(table);

    public async Task ApplyAccessAsync(AccessTable table, CancellationToken stop)
    {
        await access.UseAsync(table);
        if (await kernel.Thread.RunAsync(() => ports.AreRelaysOutdated))
            await PublishAgainAsync(stop);
    }

    public Task ResetConnectionsAsync(IReadOnlyList<TunnelEndpoint> endpoints, CancellationToken stop) => resetter.BeginAsync(endpoints);

    internal WireGuardReport WireGuard => kernel.WireGuard.Report;

    /// <summary>The key that other hosts need for encrypted tunnels to this one; null: this kernel cannot encrypt.</summary>
    internal Task<string?> TunnelKeyAsync() => kernel.Thread.RunAsync(() => kernel.Encryption.PublicKey);

    /// <summary>The same key from then on: it changes when the host has lost or given up its encrypted connections.</summary>
    internal TunnelPublicKey TunnelKey => kernel.TunnelKey;

    internal PathMtuReport PathMtu => pathMtus.Report;

    public Task<int?> TunnelMtuAsync(CancellationToken stop) => kernel.Thread.RunAsync(() => kernel.Tunnels.Mtu);

    public async Task<ServiceTableResult> ApplyServicesAsync(ServiceTable table, CancellationToken stop)
    {
        await kernel.Thread.RunAsync(() => addresses.Use(table));
        return await publishing.PublishAsync(table.WithDefaultAddress(hostAddress), stop);
    }

    public Task<IReadOnlyList<PortInUse>> FindPortsInUseAsync(ImmutableArray<PortRequest> wanted, CancellationToken stop)
        => kernel.Thread.RunAsync(() => forwarding.FindInUse(wanted));

    public async Task ResyncAsync(CancellationToken stop)
    {
        // This first call waits for the shim. The state is read after it, so it is not older than what other calls send at the same time.
        await dns.SetTableAsync(await kernel.Thread.RunAsync(names.Table), stop);
        var (listeners, holds, table) = await kernel.Thread.RunAsync(() =>
            (sandboxes.Listeners().ToImmutableArray(), ports.All().Concat(sandboxes.PendingHolds()).ToImmutableArray(), names.Table()));
        await ports.SyncAsync(holds, stop);
        await dns.SyncAsync(new DnsSync(listeners, table), stop);
    }

    /// <summary>
    /// Follows other programs' changes on this host, backends that do not respond, and plugins that were unreachable, until cancelled.
    /// </summary>
    internal Task WatchAsync(CancellationToken stop) => Task.WhenAll(
        new ReconcileLoop(kernel, reconciler, RetryContainersAsync, time, log).RunAsync(stop),
        RepeatAsync("opening ports that others held", async () =>
        {
            if (await kernel.Thread.RunAsync(ports.Conflicts.TableToRetry) is { } table)
                await publishing.PublishAsync(table, stop);
        }, stop),
        RepeatAsync("keeping plugins informed", async () =>
        {
            await replay.ReplayPendingAsync();
            await releaser.ReleaseUnusedAsync();
            await discovery.FollowAsync(await kernel.Thread.RunAsync(() => kernel.Tunnels.Table));
        }, stop),
        tunnels.RunAsync(stop),
        pathMtus.RunAsync(stop),
        RepeatAsync("probing the tunnels", ProbeTunnelsAsync, stop),
        new OutlierLoop(kernel, ejected, forwarding, addresses, PublishAgainAsync).RunAsync(time, log, stop));

    /// <summary>Reconciles what the kernel has reported as changed, without the delay of <see cref="WatchAsync"/>.</summary>
    internal Task FollowHostAsync() => kernel.Thread.RunAsync(() => reconciler.Reconcile(HostChanges.None));

    internal Task ProbeTunnelsAsync() =>
        kernel.Thread.RunAsync(() => kernel.Probe.Run(kernel.Tunnels.Table, kernel.Tunnels.IsFailing ? 0 : kernel.Monitor.MeshIndex));

    public async ValueTask DisposeAsync()
    {
        await publishing.DisposeAsync();
        await lost.DisposeAsync();
        await resetter.DisposeAsync();
        addresses.Dispose();
        sockets.Dispose();
        await warm.DisposeAsync();
        await kernel.DisposeAsync();
    }

    private Task RepeatAsync(string name, Func<Task> work, CancellationToken stop) =>
        new LoopWork("network", time, log).ForeverAsync(name, async () =>
        {
            await Task.Delay(PollInterval, time, stop);
            await work();
        }, stop);

    private void UseTunnels(TunnelTable table)
    {
        Firewall.Follow(table);
        var formerMtu = table.MaxMtu == kernel.Tunnels.Table.MaxMtu ? null : kernel.Tunnels.Mtu;
        kernel.Tunnels.Use(table, state.Bridges);
        pathMtus.Follow(table);
        if (formerMtu is not null && formerMtu != kernel.Tunnels.Mtu)
            reconciler.Reconcile(HostChanges.Links);
        store.SaveTunnels(table); // last: the stored table names the peers whose entries the next daemon may remove
    }

    private Task PublishAgainAsync(CancellationToken stop) => publishing.PublishAsync(table: null, stop);

    private async Task RetryContainersAsync(CancellationToken stop)
    {
        if (await kernel.Thread.RunAsync(() => !state.ContainerFaults.IsEmpty || ports.AreRelaysOutdated))
            await PublishAgainAsync(stop);
    }

    /// <summary>Only the publishing loop calls it.</summary>
    private async Task<ServiceTableResult> PublishAsync(ServiceTable? table)
    {
        var result = table is null ? null : await ports.PublishAsync(table);
        await ports.RelayAsync();
        await addresses.RedirectAsync(); // before the names, so that clients can reach the addresses that they look up
        var version = await names.PublishAsync();
        return result ?? new ServiceTableResult(version, []);
    }

    /// <summary>
    /// Updates the names. If the shim does not answer, the interface stays as it is: the shim gets all names when it is back.
    /// </summary>
    private async Task<Sandbox> UpdateNamesAsync(SandboxFile file, CancellationToken stop)
    {
        try
        {
            await PublishAgainAsync(stop); // virtual addresses must work before containers can look up their names
            await dns.ChangeAsync(await kernel.Thread.RunAsync(() => sandboxes.Listen(file.Request, file.DnsPort)), stop);
        }
        catch (ShimException error)
        {
            log.NamesNotUpdated(file.Request.Hostname, error.Message);
        }

        return file.Sandbox;
    }

    private Func<CancellationToken, Task> FlushUnreplied()
    {
        forwarding.FlushUnreplied();
        var removed = addresses.DropRemoved();
        var unreplied = addresses.TakeUnreplied();
        return async stop =>
        {
            await addresses.FlushUnrepliedAsync(unreplied);
            if (removed)
                await PublishAgainAsync(stop);
        };
    }
}
