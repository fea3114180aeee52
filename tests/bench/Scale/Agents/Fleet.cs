using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Orchestrator.Manager.Dispatch;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Worker.Agent;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>All simulated nodes of a run. One caller at a time lets them join, leave and return.</summary>
internal sealed class Fleet(ScaleOptions options) : IAsyncDisposable
{
    private readonly List<SimulatedNode> nodes = [];
    private readonly PriorityQueue<SimulatedNode, long> away = new();

    internal AgentContext Context { get; } = new(options);

    internal IReadOnlyList<SimulatedNode> Nodes => nodes;

    /// <summary>
    /// Gets a certificate for each node with the join token, and waits for its first session. The requests for certificates share one
    /// connection, and the first session is asked of the leader: that saves each node three of its four handshakes.
    /// </summary>
    internal async Task JoinAsync(LoopbackManagers managers, CancellationToken stop)
    {
        var time = TimeProvider.System;
        var address = managers.Address(managers.Leader);
        var transport = RpcConnects.Tcp(IPEndPoint.Parse(address));
        var release = (await managers.Api.GetAsync("version"))["Version"]!.GetValue<string>();
        var text = (await managers.Api.GetAsync("swarm"))["JoinTokens"]!["Worker"]!.GetValue<string>();
        if (!JoinToken.TryParse(text, out var token))
            throw new InvalidOperationException("the managers' join token cannot be read");
        using var root = await ClusterJoin.PinAsync(transport, token, time, stop);
        using var channel = new RpcChannel(new() { Connect = MutualTls.Joining(transport, root, time) });
        var authority = CertificatesRpc.Client(channel);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Joins, CancellationToken = stop };
        await Parallel.ForAsync(0, options.Agents, parallel, JoinOneAsync);
        if (Context.KeepsFollowers)
            await Task.Delay(Heartbeats.Spread(options.Agents) * 1.5, time, stop); // until they have connected to the followers

        async ValueTask JoinOneAsync(int number, CancellationToken ends)
        {
            using var key = SigningRequest.Create();
            var (description, own) = (Describe(number, release), Address(number));
            var reply = await authority.IssueAsync(new() { Csr = key.Der, Token = text, Address = own, Description = description }, ends);
            var request = new SessionRequest { NodeId = reply.NodeId, Description = description, Address = own };
            var node = new SimulatedNode(ClusterJoin.Take(reply, key, time.GetUtcNow()), request, Context)
            {
                Managers = [.. reply.Managers.Where(m => m.Address == address)],
            };
            lock (nodes)
                nodes.Add(node);
            node.Connect();
            await await Task.WhenAny(node.Joined.Task, node.Loop).WaitAsync(ends);
        }
    }

    /// <summary>Lets one running task fail on a random node. False: that node is away or has none.</summary>
    internal bool FailTask() => Chance.Pick(nodes) is { IsConnected: true } node && node.Tasks.Fail(1) > 0;

    /// <summary>Cuts a random node off until <see cref="ReturnDue"/> is called after the time. Null: that node is away already.</summary>
    internal async Task<SimulatedNode?> CutOffAsync(TimeSpan duration)
    {
        if (Chance.Pick(nodes) is not { IsConnected: true } node)
            return null;
        await node.DisconnectAsync();
        Context.Ledger?.Excuse(node.Tasks.ListLive().Select(t => t.Id));
        away.Enqueue(node, Stopwatch.GetTimestamp() + (long)(duration.TotalSeconds * Stopwatch.Frequency));
        return node;
    }

    internal void ReturnDue()
    {
        while (away.TryPeek(out _, out var due) && due <= Stopwatch.GetTimestamp())
            away.Dequeue().Connect();
    }

    internal void ReturnAll()
    {
        while (away.TryDequeue(out var node, out _))
            node.Connect();
    }

    /// <summary>Polls a condition of the counters.</summary>
    internal async Task UntilAsync(Func<AgentContext, bool> condition, CancellationToken stop)
    {
        for (var round = 1; !condition(Context); round++)
        {
            if (round % 200 == 0 && nodes.Find(n => n.Loop.IsFaulted) is { } failed)
                await failed.Loop;
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, stop);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(n => n.DisconnectAsync()));
        nodes.ForEach(n => n.Dispose());
        Context.Dispose();
    }

    /// <summary>Not a loopback address, because the managers leave such a node out of the overlay. Nothing connects to it.</summary>
    private static string Address(int number) => $"100.{64 + (number / 62_500)}.{number / 250 % 250}.{1 + (number % 250)}:2377";

    private static NodeDescription Describe(int number, string release) =>
        NodeFacts.WithVolumeDrivers(NodeFacts.Describe(release, new Dictionary<string, string>(), 256L << 30), ["local"]) with
        {
            Hostname = $"node{number:D5}",
            TunnelKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
        };
}
