using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shim.Ports;

/// <summary>
/// Reserves published ports in the shim, so that they stay reserved while the daemon does not run. A holder listens on its port: other
/// programs cannot bind to it, and <c>ss -ltn</c> shows its owner. A socket that is only bound would not be shown, and without
/// SO_REUSEADDR it would fail if connections of an earlier owner are in TIME_WAIT. Connections do not normally reach a holder, because the
/// packet rules rewrite or refuse them first. If somebody has flushed the rules, the holder resets them. The holder relays what the kernel
/// cannot forward: clients on ::1, and clients whose family the backends do not have.
/// </summary>
internal sealed class PortShimService(string? hostNetnsPath, TimeProvider time, ILogger<PortShimService> log)
    : IShimService, IAsyncDisposable
{
    private const int ChooseAttempts = 32;

    private readonly AsyncLock changeLock = new();
    private readonly HostSockets host = new(hostNetnsPath);
    private readonly Dictionary<string, Dictionary<HeldPort, PortHolder>> held = new(StringComparer.Ordinal);
    private ILookup<HeldPort, RelayedPort> relays = Array.Empty<RelayedPort>().ToLookup(relay => relay.From);

    public string Name => PortOperations.ServiceName;

    public async Task HandleAsync(
        string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        switch (operation)
        {
            case "hold":
                var result = await HoldAsync(Read(request, NetworkWireJson.PortHold));
                await reply(NetworkWireJson.PortHeld.Write(result));
                break;
            case "release":
                await ReleaseAsync(Read(request, NetworkWireJson.PortRelease));
                break;
            case "relay":
                await RelayAsync(Read(request, NetworkWireJson.RelayedPorts).Relays);
                break;
            case "sync":
                await SyncAsync(Read(request, NetworkWireJson.PortSync));
                break;
            default:
                throw new ShimException($"ports: unknown operation '{operation}'");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var owner in held.Keys.ToList())
            await ReleaseAsync(new PortRelease(owner, null));
        host.Dispose();
    }

    private async Task<PortHeld> HoldAsync(PortHold hold)
    {
        var mine = held.TryGetValue(hold.Owner, out var existing) ? existing : held[hold.Owner] = [];
        var made = new List<HeldPort>();
        var got = ImmutableArray.CreateBuilder<HeldPort>();
        var taken = ImmutableArray.CreateBuilder<HeldPort>();
        foreach (var port in hold.Ports)
        {
            if (mine.ContainsKey(port))
            {
                got.Add(port);
                continue;
            }

            if (await OpenAsync(port) is var (chosen, holder))
            {
                mine.Add(chosen, holder);
                made.Add(chosen);
                got.Add(chosen);
            }
            else
            {
                taken.Add(port);
            }
        }

        if (taken.Count == 0)
            return new PortHeld(got.ToImmutable(), []);
        await ReleaseAsync(new PortRelease(hold.Owner, [.. made]));
        return new PortHeld([], taken.ToImmutable());
    }

    /// <summary>Reserves a port; null when another process has it.</summary>
    private async Task<(HeldPort, PortHolder)?> OpenAsync(HeldPort port)
    {
        for (var attempt = 0; attempt < ChooseAttempts; attempt++)
        {
            Socket? main = null;
            try
            {
                main = await host.BindAsync(port.Protocol, port.HostIp ?? IPAddress.Any, port.Port);
                var chosen = port with { Port = ((IPEndPoint)main.LocalEndPoint!).Port };
                // A port that is published on one address is not published on localhost.
                var onLoopback = port.HostIp is null && Socket.OSSupportsIPv6
                    ? await host.TryBindLoopback6Async(port.Protocol, chosen.Port)
                    : null;
                var holder = new PortHolder(port.Protocol, main, onLoopback, host, new(time, log));
                await holder.FollowAsync(relays);
                return (chosen, holder);
            }
            catch (SocketException error) when (error.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable
                or SocketError.AddressFamilyNotSupported)
            {
                main?.Dispose();
                if (port.Port != 0)
                    return null;
            }
        }

        return null;
    }

    private async Task ReleaseAsync(PortRelease release)
    {
        if (!held.TryGetValue(release.Owner, out var mine))
            return;
        foreach (var port in release.Ports ?? [.. mine.Keys])
        {
            if (mine.Remove(port, out var holder))
                await holder.DisposeAsync();
        }

        if (mine.Count == 0)
            held.Remove(release.Owner);
    }

    private async Task RelayAsync(ImmutableArray<RelayedPort> all)
    {
        relays = all.ToLookup(relay => relay.From);
        foreach (var holder in held.Values.SelectMany(mine => mine.Values))
            await holder.FollowAsync(relays);
    }

    private async Task SyncAsync(PortSync sync)
    {
        await RelayAsync(sync.Relays);
        var wanted = sync.Holds.ToDictionary(hold => hold.Owner, hold => hold.Ports.ToHashSet(), StringComparer.Ordinal);
        foreach (var (owner, mine) in held.ToList())
        {
            var keep = wanted.GetValueOrDefault(owner, []);
            await ReleaseAsync(new PortRelease(owner, [.. mine.Keys.Where(port => !keep.Contains(port))]));
        }

        foreach (var hold in sync.Holds.Where(hold => !hold.Ports.IsEmpty))
        {
            // One at a time, so that the owner keeps the others if another process has taken one.
            foreach (var port in hold.Ports)
            {
                if ((await HoldAsync(new PortHold(hold.Owner, [port]))).Taken is [var lost, ..])
                    log.PortTaken(lost.Port, hold.Owner);
            }
        }
    }

    private static T Read<T>(ReadOnlyMemory<byte> request, JsonType<T> type)
        => type.Read(request.Span) ?? throw new ShimException("ports: empty request");
}
