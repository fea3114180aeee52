using System.Collections.Immutable;
using Orchestrator.Manager.Presence;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// Simulated gossip: managers send each other a heartbeat once a second, over the same network as everything else. Some incarnations fail
/// to start, and some end by themselves.
/// </summary>
/// <param name="dice">Its own generator, so that its draws change no other random sequence.</param>
internal sealed class SimulatedPresence(ManagerLife self, SimulatedManager host, Machine machine, Func<NodeId, SimulatedManager?> find,
    Fabric fabric, Dice dice) : IManagerPresence
{
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Way = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<ManagerLife, (DateTimeOffset At, bool Leaving)> heard = [];
    private readonly TaskCompletionSource<string> ended = new();
    private bool joined;
    private bool leaves;
    private bool over;

    public ImmutableArray<SeenLife> Lives =>
    [
        .. heard.OrderBy(h => h.Key.ToString(), StringComparer.Ordinal)
            .Select(h => new SeenLife(h.Key, fabric.Now - h.Value.At < Silence, h.Value.Leaving, h.Value.At, "0.11.0")),
    ];

    public Task<string> Ended => ended.Task;

    private ManagerLife Name => self;

    internal static SimulatedPresence Begin(
        ManagerLife self, SimulatedManager host, Machine machine, Func<NodeId, SimulatedManager?> find, Fabric fabric, Dice dice)
    {
        if (dice.Chance(10))
            throw new InvalidOperationException("the actor system does not start");
        var life = new SimulatedPresence(self, host, machine, find, fabric, dice);
        host.Presence = life;
        life.Speak();
        return life;
    }

    public async Task<CircleAnswer> JoinAsync(NodeId through, CancellationToken stop)
    {
        await fabric.WaitAsync(Way);
        if (find(through) is not { Life: not null, Presence: { joined: true } other } target || IsCut(target))
            return CircleAnswer.None;
        if (joined)
            return heard.ContainsKey(other.Name) && other.heard.ContainsKey(self) ? CircleAnswer.Same : CircleAnswer.Other;
        foreach (var (life, word) in other.heard)
            heard.TryAdd(life, word);
        joined = true;
        return CircleAnswer.Other;
    }

    public void Found() => joined = true;

    public void Dismiss(ManagerLife life) => heard.Remove(life);

    public void Leave() => leaves = true;

    public ValueTask DisposeAsync()
    {
        over = true;
        if (ReferenceEquals(host.Presence, this))
            host.Presence = null;
        return ValueTask.CompletedTask;
    }

    private void Speak() => machine.Run(() =>
    {
        if (over)
            return;
        if (joined)
        {
            heard[self] = (fabric.Now, leaves);
            foreach (var peer in host.Life?.Host.Book.All ?? [])
            {
                if (find(peer.NodeId) is { } target && target != host && !IsCut(target))
                    fabric.After(Way, () => target.Presence?.Hear(self, leaves));
            }

            if (dice.Chance(1))
                ended.TrySetResult("the actor system died");
        }

        fabric.After(Beat, Speak);
    });

    private void Hear(ManagerLife life, bool leaving) => machine.Run(() =>
    {
        if (joined)
            heard[life] = (fabric.Now, leaving);
    });

    private bool IsCut(SimulatedManager other) => fabric.IsCut(host.Number, other.Number) || fabric.IsCut(other.Number, host.Number);
}
