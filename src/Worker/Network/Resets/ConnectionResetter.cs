using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Network.Access;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Resets;

/// <summary>
/// Resets the TCP connections with lost tasks: those of this host's containers, of its own programs such as the proxy, and of the clients
/// of its published ports. It uses only packets, because the last are on other machines, and not every kernel can destroy a socket.
/// It also resets both ends of the connections whose client has lost its right.
/// </summary>
internal sealed class ConnectionResetter(HostState state, HostKernel kernel, TimeProvider time, ILogger log) : IAsyncDisposable
{
    /// <summary>A client connects again at once. By then the tables that came with the loss should lead it to another task.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Linux responds to one challenge of a connection in 500 ms, and before 6.0 to about 1,000 in a second.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(600);

    private const int MaxRoundsWithoutProgress = 5;

    private readonly CancellationTokenSource closing = new();
    private readonly Lock guard = new();
    private Task last = Task.CompletedTask;

    /// <summary>Completes when the connections are chosen. Their resets follow in the background.</summary>
    internal Task BeginAsync(IReadOnlyList<TunnelEndpoint> lost) => BeginAsync(() => ListNamespaces(lost));

    /// <summary>The same for the connections that the policy does not admit.</summary>
    internal Task BeginAsync(AccessPolicy policy) => BeginAsync(() => ListNamespaces(policy));

    public async ValueTask DisposeAsync()
    {
        await closing.CancelAsync();
        await last;
        closing.Dispose();
    }

    /// <param name="list">Runs on the network thread.</param>
    private async Task BeginAsync(Func<List<ClientNamespace>> list)
    {
        var chosen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task running;
        lock (guard)
            last = Task.WhenAll(last, running = RunAsync(list, chosen));
        await Task.WhenAny(chosen.Task, running);
    }

    private async Task RunAsync(Func<List<ClientNamespace>> list, TaskCompletionSource chosen)
    {
        // Not the network thread: closing each netlink socket waits for a grace period of the kernel.
        using var thread = new NamespaceThread("orch resets");
        var all = new List<NamespaceConnections>();
        try
        {
            var clients = await kernel.Thread.RunAsync(list);
            await thread.RunAsync(() => clients.ForEach(client => Choose(client, all)));
            chosen.SetResult();
            if (all.Sum(one => one.Count) is not (> 0 and var found))
                return;
            var unconfirmed = await ChallengeAsync(thread, all);
            log.ConnectionsReset(found, unconfirmed);
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The daemon is stopping. Its successor gets the lost tasks again.
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            log.ConnectionsNotReset(error.Message);
        }
        finally
        {
            await thread.RunAsync(() => all.ForEach(one => one.Dispose()));
        }
    }

    /// <summary>Returns the number of connections that have not responded.</summary>
    private async Task<int> ChallengeAsync(NamespaceThread thread, List<NamespaceConnections> all)
    {
        await Task.Delay(FirstDelay, time, closing.Token);
        for (var (left, idleRounds) = (int.MaxValue, 0); idleRounds < MaxRoundsWithoutProgress;)
        {
            await thread.RunAsync(() => all.ForEach(one => one.Challenge()));
            var now = all.Sum(one => one.Count);
            if (now == 0)
                return 0;
            (left, idleRounds) = (now, now < left ? 0 : idleRounds + 1);
            await Task.Delay(Interval, time, closing.Token);
        }

        await thread.RunAsync(() => all.ForEach(one => one.ForgetRest()));
        return all.Sum(one => one.Count);
    }

    /// <summary>The host, and the containers that share a network with a lost task.</summary>
    private List<ClientNamespace> ListNamespaces(IReadOnlyList<TunnelEndpoint> lost)
    {
        var byNetwork = lost.ToLookup(endpoint => endpoint.NetworkId, endpoint => endpoint.Address, StringComparer.Ordinal);
        var virtualAddresses = state.Services.VirtualAddresses.Select(own => own.Address).ToHashSet();
        var host = Namespaces.OpenCurrent();
        return
        [
            new(() => host, EndsWith([.. lost.Select(endpoint => endpoint.Address)]), null)
            {
                Families = [.. lost.Select(endpoint => endpoint.Address.AddressFamily).Distinct()],
            },
            .. from file in state.Sandboxes.Values
               let addresses = file.Sandbox.Endpoints.SelectMany(endpoint => byNetwork[endpoint.NetworkId]).ToHashSet()
               where addresses.Count > 0
               let path = kernel.NetnsPath(file.Request.Id)
               select new ClientNamespace(() => Namespaces.Open(path), EndsWith(addresses), virtualAddresses),
        ];

        static Func<TcpFlow, IReadOnlySet<int>, bool> EndsWith(HashSet<IPAddress> peers) =>
            (flow, _) => peers.Contains(flow.ReplySource.Address);
    }

    /// <summary>The containers on the networks of services with <c>allow</c>.</summary>
    private List<ClientNamespace> ListNamespaces(AccessPolicy policy)
    {
        var guarded = policy.Members.Where(one => policy.FindClosed(one.Address) is not null).Select(one => one.Network).ToHashSet();
        var virtualAddresses = state.Services.VirtualAddresses.Select(own => own.Address).ToHashSet();
        return
        [
            .. from file in state.Sandboxes.Values
               let networks = file.Sandbox.Endpoints.Select(endpoint => endpoint.NetworkId).Where(guarded.Contains).ToList()
               where networks.Count > 0
               let revoked = new RevokedConnections(policy, [.. networks.SelectMany(id => state.Networks[id].Network.Subnets)])
               let path = kernel.NetnsPath(file.Request.Id)
               select new ClientNamespace(() => Namespaces.Open(path), revoked.Includes, virtualAddresses),
        ];
    }

    /// <summary>A failure in one namespace, such as that of a container that has just ended, does not keep the others waiting.</summary>
    private void Choose(ClientNamespace client, List<NamespaceConnections> all)
    {
        NamespaceConnections? connections = null;
        try
        {
            using (var ns = client.Open())
                Namespaces.EnterNetwork(ns);
            connections = new(client.VirtualAddresses, client.Families);
            connections.Choose(client.Ends);
            all.Add(connections);
        }
        catch (Exception error) when (error is LinuxException or SocketException)
        {
            connections?.Dispose();
            log.ConnectionsNotReset(error.Message);
        }
    }

    private sealed record ClientNamespace(
        Func<SafeFileHandle> Open, Func<TcpFlow, IReadOnlySet<int>, bool> Ends, HashSet<IPAddress>? VirtualAddresses)
    {
        internal List<AddressFamily> Families { get; init; } = [];
    }
}
