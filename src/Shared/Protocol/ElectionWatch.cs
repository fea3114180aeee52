using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Protocol;

/// <summary>A node's request to learn when a manager leads.</summary>
public sealed record AwaitElectionRequest(NodeId NodeId);

/// <summary>The manager leads.</summary>
public sealed record AwaitElectionReply;

/// <summary>A manager that has said that it leads, with the open connection to it.</summary>
internal sealed record ElectedManager(ManagerPeer Peer, DispatcherLink Link);

/// <summary>
/// Keeps a call open at each follower, which returns when that manager leads. So a node of a large cluster neither searches for a new
/// leader nor makes a TLS handshake with it: the handshakes of 1,000 nodes take a leader with two cores half a minute.
/// </summary>
/// <param name="onElected">Called on any thread.</param>
internal sealed class ElectionWatch(ClusterDispatcherOptions options, Action<ManagerPeer> onElected) : IDisposable
{
    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();
    private readonly List<Follower> followers = [];
    private ElectedManager? elected;
    private TimeSpan spread;

    /// <summary>Watches the managers other than the session's, or none in a small cluster.</summary>
    /// <param name="clusterSpread">See <see cref="HeartbeatReply.Spread"/>.</param>
    internal void Follow(NodeId node, IReadOnlyList<ManagerPeer> managers, ManagerPeer leader, TimeSpan clusterSpread)
    {
        List<ManagerPeer> wanted = clusterSpread > TimeSpan.Zero ? [.. managers.Where(peer => peer.Address != leader.Address)] : [];
        List<Follower> gone;
        lock (guard)
        {
            spread = clusterSpread;
            gone = followers.FindAll(follower => !wanted.Contains(follower.Peer));
            followers.RemoveAll(gone.Contains);
            if (elected?.Peer.Address == leader.Address)
                Take()!.Link.Channel?.Dispose();
            foreach (var peer in wanted.Where(peer => peer != elected?.Peer && !followers.Exists(follower => follower.Peer == peer)))
            {
                if (options.Dial(peer) is not { } link)
                    continue;
                followers.Add(new(peer, link));
                _ = WatchAsync(followers[^1], new(node));
            }
        }

        gone.ForEach(follower => follower.Dispose());
    }

    /// <summary>Whether a call to the manager is open, so that it need not be asked for a session.</summary>
    internal bool IsFollower(ManagerPeer peer)
    {
        lock (guard)
            return followers.Exists(follower => follower.IsCalled && follower.Peer == peer);
    }

    /// <summary>Returns when <see cref="Take"/> has a result, or after the time.</summary>
    internal Task WaitAsync(TimeSpan timeout, CancellationToken stop) =>
        changed.UntilAsync(() => Volatile.Read(ref elected) is not null, timeout, options.Time, stop);

    /// <summary>The caller owns the link.</summary>
    internal ElectedManager? Take()
    {
        lock (guard)
        {
            (var taken, elected) = (elected, null);
            return taken;
        }
    }

    public void Dispose()
    {
        Follow(default, [], new() { Address = "" }, TimeSpan.Zero);
        Take()?.Link.Channel?.Dispose();
    }

    private async Task WatchAsync(Follower follower, AwaitElectionRequest request)
    {
        for (var pause = TimeSpan.Zero; !follower.Stop.IsCancellationRequested; pause = spread / 2)
        {
            try
            {
                await Task.Delay((pause + (spread * options.Jitter())).RoundedUp(), options.Time, follower.Stop);
                follower.IsCalled = true;
                await follower.Link.Dispatcher.AwaitElectionAsync(request, follower.Stop);
                Announce(follower);
                return;
            }
            catch (Exception failure) when (!LoopWork.EndsProcess(failure))
            {
                // The manager is away, or the call has run out. Without it, the search asks that manager.
                follower.IsCalled = false;
            }
        }
    }

    private void Announce(Follower follower)
    {
        lock (guard)
        {
            if (!followers.Remove(follower))
                return;
            Take()?.Link.Channel?.Dispose();
            elected = new(follower.Peer, follower.Link);
        }

        onElected(follower.Peer);
        changed.NotifyAll();
    }

    private sealed class Follower(ManagerPeer peer, DispatcherLink link) : IDisposable
    {
        private readonly CancellationTokenSource ends = new(); // has no timer, and so nothing to dispose

        internal ManagerPeer Peer => peer;

        internal DispatcherLink Link => link;

        internal CancellationToken Stop => ends.Token;

        internal bool IsCalled { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void Dispose()
        {
            ends.Cancel();
            link.Channel?.Dispose();
        }
    }
}
