using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>The ports of a container that is being created.</summary>
/// <param name="Bound">The published ports with their chosen numbers.</param>
/// <param name="Hold">What the shim reserves for the container; null: nothing.</param>
internal sealed record ReservedPorts(ImmutableArray<BoundPort> Bound, PortHold? Hold);

/// <summary>Reserves published ports in the shim, so that no other program of the host can take them.</summary>
internal sealed class PortReservations(HostState state, HostKernel kernel, PortForwarding forwarding, PortShimClient shim, ILogger log)
{
    private const string ServicesOwner = "services";

    /// <summary>The relays that the shim has; null: unknown. Only the network thread uses this field.</summary>
    private ImmutableArray<RelayedPort>? relayed = [];

    private bool relayedIpv6;
    private ImmutableHashSet<(string?, PortProtocol, int)> relayedIpv6Ports = [];

    /// <summary>Whether the host's addresses or the ports' rules have changed the relays. Only the network thread reads it.</summary>
    internal bool AreRelaysOutdated => relayedIpv6 != state.RelaysIpv6 || !relayedIpv6Ports.SetEquals(state.Ipv6Ports);

    internal required PortConflicts Conflicts { get; init; }

    /// <summary>Reserves a container's ports: all of them or none.</summary>
    /// <exception cref="NetworkException">A port is taken; the message says by what.</exception>
    internal async Task<ReservedPorts> HoldAsync(SandboxRequest request, CancellationToken stop)
    {
        var absent = request.IsTask
            ? await kernel.Thread.RunAsync(() => request.HostPorts.RemoveAll(port => kernel.Bridges.HasAddress(port.HostIp)))
            : [];
        var ports = request.HostPorts.RemoveRange(absent);
        var bound = absent.Select(port => Bound(port, port.HostPort));
        if (ports.IsEmpty)
            return new([.. bound], null);
        var refused = new HashSet<HeldPort>();
        PortHeld held;
        while (true)
        {
            var wanted = await kernel.Thread.RunAsync(() => PortChoice.Choose(
                ports, port => refused.Contains(port) || state.PublishedBy(port.Protocol, port.HostIp, port.Port) is not null));
            held = await shim.HoldAsync(new PortHold(request.Id, wanted), stop);
            if (held.Taken.IsEmpty)
                break;
            var lost = ports.Zip(wanted).Where(pair => pair.First is { IsRange: false, HostPort: > 0 } && held.Taken.Contains(pair.Second))
                .Select(pair => pair.Second).ToList();
            if (lost.Count > 0)
                throw new NetworkException(string.Join("; ", await kernel.Thread.RunAsync(() => lost.Select(forwarding.Explain).ToList())));
            refused.UnionWith(held.Taken);
        }

        return new(
            [.. bound, .. ports.Zip(held.Ports, (wanted, got) => Bound(wanted, got.Port))],
            new PortHold(request.Id, held.Ports));
    }

    /// <summary>Releases all ports of a container.</summary>
    internal Task ReleaseAsync(string sandboxId, CancellationToken stop) => shim.ReleaseAsync(sandboxId, ports: null, stop);

    /// <summary>Publishes the ports of a service table, unless a newer one is in force.</summary>
    internal async Task<ServiceTableResult> PublishAsync(ServiceTable table)
    {
        if (await kernel.Thread.RunAsync(() => forwarding.Plan(table)) is not { } plan)
            return await kernel.Thread.RunAsync(() => new ServiceTableResult(state.Services.Version, []));

        var conflicts = plan.Conflicts.ToList();
        var refused = conflicts.Select(conflict => new HeldPort(conflict.Protocol, conflict.HostIp, conflict.Port)).ToHashSet();
        foreach (var port in plan.Fresh)
        {
            if (await TryHoldForServicesAsync([ServicePortPlan.Held(port)]) is not [var taken, ..])
                continue;
            var holder = await kernel.Thread.RunAsync(() => forwarding.Explain(taken));
            conflicts.Add(new(port.Protocol, port.HostIp, port.Port, $"{holder}; service {port.ServiceName} is not published there"));
            refused.Add(taken);
        }

        foreach (var port in await UnreservedAsync(table))
        {
            if (await TryHoldForServicesAsync([ServicePortPlan.Held(port)]) is not [var taken, ..])
                continue;
            var holder = await kernel.Thread.RunAsync(() => forwarding.ExplainForeign(taken));
            conflicts.Add(new(port.Protocol, port.HostIp, port.Port, $"{holder}; its clients reach service {port.ServiceName} instead"));
        }

        var released = await kernel.Thread.RunAsync(() =>
        {
            var closed = forwarding.Publish(table, refused);
            Conflicts.Record(table, [.. conflicts]);
            return closed;
        });
        if (!released.IsEmpty)
        {
            try
            {
                await shim.ReleaseAsync(ServicesOwner, released, CancellationToken.None);
            }
            catch (ShimException error)
            {
                log.PortsNotHeld(error.Message);
            }
        }

        return new ServiceTableResult(table.Version, [.. conflicts]);
    }

    /// <summary>The ports that the shim must hold for complete containers and for services. Only the network thread calls it.</summary>
    internal IEnumerable<PortHold> All() => state.Sandboxes.Values.Where(file => !file.Sandbox.Ports.IsEmpty)
        .Select(
            file => Holdable(file.Request.Id, file.Sandbox.Ports.Select(port => new HeldPort(port.Protocol, port.HostIp, port.HostPort))))
        .Append(Holdable(ServicesOwner, state.Services.Ports.Select(ServicePortPlan.Held)));

    /// <summary>Makes the shim hold exactly these ports.</summary>
    internal async Task SyncAsync(ImmutableArray<PortHold> holds, CancellationToken stop)
    {
        var relays = await kernel.Thread.RunAsync(state.WantedRelays);
        await shim.SyncAsync(new PortSync(holds) { Relays = relays }, stop);
        await kernel.Thread.RunAsync(() => relayed = relays.IsEmpty ? relays : null); // a shim of an earlier release ignores them
        if (holds.Any(hold => hold is { Owner: ServicesOwner, Ports.IsEmpty: false }))
            await kernel.Thread.RunAsync(() => Conflicts.ReservationsUnchecked = true);
    }

    /// <summary>Gives the shim the ports to relay, if they have changed. Only the publishing loop calls it.</summary>
    internal async Task RelayAsync()
    {
        var (wanted, known) = await kernel.Thread.RunAsync(() =>
        {
            (relayedIpv6, relayedIpv6Ports) = (state.RelaysIpv6, state.Ipv6Ports);
            return (state.WantedRelays(), relayed);
        });
        if (known is { } sent && sent.SequenceEqual(wanted))
            return;
        ImmutableArray<RelayedPort>? now = wanted;
        try
        {
            await shim.RelayAsync(new RelayedPorts(wanted), CancellationToken.None);
        }
        catch (ShimException error)
        {
            // The kernel forwards the other ports without the shim, which gets the relays with the next change or resync.
            log.PortsNotRelayed(error.Message);
            now = wanted.IsEmpty ? wanted : null;
        }

        await kernel.Thread.RunAsync(() => relayed = now);
    }

    private static BoundPort Bound(PortRequest wanted, int port) =>
        new(wanted.Protocol, wanted.HostIp, port, wanted.ContainerPort) { Wildcard = wanted.Wildcard };

    private PortHold Holdable(string owner, IEnumerable<HeldPort> ports) =>
        new(owner, [.. ports.Where(port => kernel.Bridges.HasAddress(port.HostIp))]);

    /// <summary>
    /// The ports of the table that the kernel forwards although the shim may not hold them: after a reboot another program can be first.
    /// </summary>
    private async Task<List<PublishedPort>> UnreservedAsync(ServiceTable table)
    {
        var (suspects, checksAll) = await kernel.Thread.RunAsync<(List<PublishedPort>, bool)>(() =>
        {
            var all = Conflicts.ReservationsUnchecked;
            Conflicts.ReservationsUnchecked = false;
            if (!all && Conflicts.IsEmpty)
                return ([], false);
            var published = state.Services.Ports.Select(ServicePortPlan.Held).Where(port => all || Conflicts.Contains(port)).ToHashSet();
            return (table.Ports.Where(port => published.Contains(ServicePortPlan.Held(port))).ToList(), all);
        });
        if (!checksAll)
            return suspects;
        var taken = await TryHoldForServicesAsync([.. suspects.Select(ServicePortPlan.Held)]);
        return taken.IsEmpty ? [] : suspects;
    }

    /// <summary>Reserves all of the ports or none, and returns those that others have.</summary>
    private async Task<ImmutableArray<HeldPort>> TryHoldForServicesAsync(ImmutableArray<HeldPort> ports)
    {
        var hold = await kernel.Thread.RunAsync(() => Holdable(ServicesOwner, ports)); // only the host that has an address answers on it
        try
        {
            return hold.Ports.IsEmpty ? [] : (await shim.HoldAsync(hold, CancellationToken.None)).Taken;
        }
        catch (ShimException error)
        {
            // The kernel forwards without the shim. Only the reservation is missing until the next resync.
            log.PortsNotHeld(error.Message);
            return [];
        }
    }
}
