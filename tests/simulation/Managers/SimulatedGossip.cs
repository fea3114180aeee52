using System.Collections.Immutable;
using Orchestrator.Manager.Gossip;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// Simulated gossip: managers send each other a heartbeat once a second, over the same network as everything else. Some incarnations fail
/// to start, and some end by themselves.
/// </summary>
/// <param name="random">Its own generator, so that its draws change no other random sequence.</param>
internal sealed class SimulatedGossip(
    Incarnation self, SimulatedManager host, SimulatedProcess process, Func<NodeId, SimulatedManager?> find,
    SimulatedNetwork network, SeededRandom random) : IManagerGossip
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<Incarnation, (DateTimeOffset At, bool Leaving)> heard = [];
    private readonly TaskCompletionSource<string> ended = new();
    private bool joined;
    private bool leaves;
    private bool over;

    public ImmutableArray<IncarnationStatus> Incarnations =>
    [
        .. heard.OrderBy(h => h.Key.ToString(), StringComparer.Ordinal)
            .Select(h => new IncarnationStatus(h.Key, network.Now - h.Value.At < FailureTimeout, h.Value.Leaving, h.Value.At, "0.11.0")),
    ];

    public Task<string> Ended => ended.Task;

    private Incarnation Name => self;

    internal static SimulatedGossip Begin(
        Incarnation self, SimulatedManager host, SimulatedProcess process, Func<NodeId, SimulatedManager?> find, SimulatedNetwork network,
        SeededRandom random)
    {
        if (random.Chance(10))
            throw new InvalidOperationException("the actor system does not start");
        var gossip = new SimulatedGossip(self, host, process, find, network, random);
        host.Gossip = gossip;
        gossip.SendHeartbeat();
        return gossip;
    }

    public async Task<JoinResult> JoinAsync(NodeId through, CancellationToken stop)
    {
        await network.WaitAsync(Latency);
        if (find(through) is not { Instance: not null, Gossip: { joined: true } other } target || IsCut(target))
            return JoinResult.None;
        if (joined)
            return heard.ContainsKey(other.Name) && other.heard.ContainsKey(self) ? JoinResult.Same : JoinResult.Other;
        foreach (var (gossip, word) in other.heard)
            heard.TryAdd(gossip, word);
        joined = true;
        return JoinResult.Other;
    }

    public void Bootstrap() => joined = true;

    public void Down(Incarnation gossip) => heard.Remove(gossip);

    public void Leave() => leaves = true;

    public ValueTask DisposeAsync()
    {
        over = true;
        if (ReferenceEquals(host.Gossip, this))
            host.Gossip = null;
        return ValueTask.CompletedTask;
    }

    private void SendHeartbeat() => process.Run(() =>
    {
        if (over)
            return;
        if (joined)
        {
            heard[self] = (network.Now, leaves);
            foreach (var peer in host.Instance?.Host.PeerDirectory.All ?? [])
            {
                if (find(peer.NodeId) is { } target && target != host && !IsCut(target))
                    network.After(Latency, () => target.Gossip?.Receive(self, leaves));
            }

            if (random.Chance(1))
                ended.TrySetResult("the actor system died");
        }

        network.After(HeartbeatInterval, SendHeartbeat);
    });

    private void Receive(Incarnation gossip, bool leaving) => process.Run(() =>
    {
        if (joined)
            heard[gossip] = (network.Now, leaving);
    });

    private bool IsCut(SimulatedManager other) => network.IsCut(host.Number, other.Number) || network.IsCut(other.Number, host.Number);
}
