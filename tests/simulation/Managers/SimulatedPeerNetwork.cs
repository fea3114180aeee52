using Orchestrator.Manager;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.Raft.Transport;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>One voter's end of the simulated Raft network.</summary>
/// <param name="find">The host of a node.</param>
/// <param name="sent">Sees every message.</param>
internal sealed class SimulatedPeerNetwork(
    SimulatedNetwork network, SimulatedManager self, SimulatedProcess process, Func<NodeId, SimulatedManager?> find,
    Action<Message> sent) : IPeerNetwork
{
    private Action<PeerEvent>? receive;

    public void Attach(Action<PeerEvent> receive) => this.receive = receive;

    public void Send(Message message)
    {
        sent(message);
        var lost = Find(message.To) is not { } target || Lost(target, message);
        if (lost)
        {
            // As a link does: now and then the loss is noticed, because the queue is full or the stream breaks.
            if (network.Random.Chance(10))
                Notify(network.Random.Chance(50) ? new PeerEvent.Unreachable(message.To) : new PeerEvent.Broken(message.To));
            else if (message.Kind == MessageKind.Snapshot && network.Random.Chance(50))
                Notify(new PeerEvent.SnapshotSent(message.To, Arrived: false));
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>
    /// By what this manager knows of the others, as in production: a number leads to a host, whatever number that host has by now.
    /// </summary>
    private SimulatedManager? Find(PeerId peer) => self.Instance?.Host.PeerDirectory.Find(peer) is { } known ? find(known.NodeId) : null;

    private bool Lost(SimulatedManager target, Message message)
    {
        if (target.Instance is null || network.IsCut(self.Number, target.Number) || network.Random.Below(100) < network.LossPercent)
            return true;
        Carry(target, message);
        if (network.Random.Below(100) < network.DoublePercent)
            Carry(target, message);
        return false;
    }

    private void Carry(SimulatedManager target, Message message) => network.After(network.Delay(), () =>
    {
        // Its receiver is the process that runs there when it arrives.
        if (!network.IsCut(self.Number, target.Number) && target.Instance is { } instance)
            instance.Peers.Deliver(message, new() { NodeId = self.Node, Address = self.Node.Value }, instance.Host.PeerDirectory);
        if (message.Kind == MessageKind.Snapshot)
            Notify(new PeerEvent.SnapshotSent(message.To, Arrived: true)); // it left; whether it came, the follower says
    });

    private void Deliver(Message message, ManagerPeer speaker, PeerDirectory directory)
    {
        if (receive is not { } deliver)
            return;
        process.Run(() =>
        {
            directory.Heard(message.From, speaker);
            deliver(new PeerEvent.Received(message));
        });
    }

    private void Notify(PeerEvent peerEvent) => process.Run(() => receive?.Invoke(peerEvent));
}
