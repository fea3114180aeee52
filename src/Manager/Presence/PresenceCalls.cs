using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Presence;

/// <summary>The client and the server of the gossip calls between managers. A caller is identified by its certificate.</summary>
/// <param name="reach">Returns how to reach a manager now; null if that is not known.</param>
public sealed class PresenceCalls(Func<NodeId, RpcChannelOptions?> reach)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private volatile Answering? answering;

    /// <summary>Sets the incarnation that responds from now on. With null, calls are refused.</summary>
    /// <param name="circle">The incarnations that it sees.</param>
    internal void Answer(WireSetup? life, Func<ImmutableArray<SeenLife>> circle) => answering = life is null ? null : new(life, circle);

    /// <summary>Serves the calls with the manager that runs at the moment.</summary>
    public static void Map(RpcServer server, Func<PresenceCalls?> current) => server.MapDuplex(
        PresenceMethods.Frames, RpcAccess.Manager,
        (frames, call) => AnswerAsync(
            current()?.answering
                ?? throw new RpcException(RpcStatus.Unavailable, "this manager does not take part in the managers' presence now"),
            frames, call));

    /// <summary>Asks a manager for the name of its present incarnation, and whether that has joined a gossip cluster.</summary>
    /// <exception cref="RpcException">The manager does not answer, or has no incarnation now.</exception>
    internal async Task<PresenceHello> AskAsync(ManagerLife self, NodeId node, CancellationToken stop)
    {
        await using var wire = Open(new(node, 0), new() { From = self.ToString() }, stop);
        wire.Close(Patience);
        return await HearAsync(wire, stop);
    }

    /// <summary>Opens a connection for frames to an incarnation.</summary>
    /// <exception cref="RpcException">The incarnation does not answer, or is over.</exception>
    internal async Task<Wire> DialAsync(ManagerLife self, ManagerLife life, CancellationToken stop)
    {
        var wire = Open(life, new() { From = self.ToString(), To = life.ToString() }, stop);
        try
        {
            wire.Limit(Patience);
            if ((await HearAsync(wire, stop)).From is var answers && answers != life.ToString())
                throw new RpcException(RpcStatus.NotFound, $"{life} is over: {answers} answers instead");
            wire.Limit(Timeout.InfiniteTimeSpan);
            return wire;
        }
        catch
        {
            await wire.DisposeAsync();
            throw;
        }
    }

    private static async Task<PresenceHello> HearAsync(Wire wire, CancellationToken stop)
    {
        try
        {
            return PresenceMethods.Read(
                await wire.ReadAsync() ?? throw new RpcException(RpcStatus.Internal, $"{wire.Peer.Node} ended the call without an answer"));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.DeadlineExceeded, $"{wire.Peer.Node} did not answer within {Patience.TotalSeconds:0} seconds");
        }
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> AnswerAsync(
        Answering life, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, RpcServerCall call,
        [EnumeratorCancellation] CancellationToken stop = default)
    {
        var caller = call.Peer?.NodeId ?? throw new RpcException(RpcStatus.Unauthenticated, "a manager needs a certificate for this call");
        var wire = new Wire(new(caller, 0), ending => frames.GetAsyncEnumerator(ending), call.Stop);
        using var over = life.Setup.Stop.UnsafeRegister(static w => ((Wire)w!).Limit(TimeSpan.Zero), wire);
        var serving = Task.CompletedTask;
        try
        {
            wire.Limit(Patience);
            var hello = await HearAsync(wire, call.Stop);
            wire.Limit(Timeout.InfiniteTimeSpan);
            wire.Peer = Check(hello, caller, life.Setup.Self);
            yield return PresenceMethods.Write(life.Hello(wire.Peer));
            if (hello.To.Length == 0)
                yield break;
            serving = life.Setup.AcceptAsync(wire);
            await foreach (var frame in wire.Outgoing.ReadAllAsync(stop))
                yield return frame;
        }
        finally
        {
            wire.Close(TimeSpan.Zero);
            await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await wire.DisposeAsync();
        }
    }

    /// <summary>
    /// Returns the caller's incarnation. Refuses a caller that claims to be another node than its certificate says, or that expects an
    /// earlier incarnation of this manager.
    /// </summary>
    internal static ManagerLife Check(PresenceHello hello, NodeId caller, ManagerLife self)
    {
        if (ManagerLife.Parse(hello.From) is not { } from || from.Node != caller)
            throw new RpcException(RpcStatus.PermissionDenied, $"node {caller} cannot speak as {hello.From}");
        return hello.To.Length == 0 || hello.To == self.ToString()
            ? from
            : throw new RpcException(RpcStatus.NotFound, $"{hello.To} is over: {self} answers instead");
    }

    private Wire Open(ManagerLife life, PresenceHello hello, CancellationToken stop)
    {
        var options = reach(life.Node) ?? throw new RpcException(RpcStatus.Unavailable, $"the address of manager {life.Node} is not known");
        Wire? wire = null;
        wire = new(life, ending => CallAsync(options, wire!.Outgoing, ending).GetAsyncEnumerator(ending), stop);
        wire.TryWrite(PresenceMethods.Write(hello));
        return wire;
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> CallAsync(
        RpcChannelOptions options, ChannelReader<ReadOnlyMemory<byte>> frames, [EnumeratorCancellation] CancellationToken ending)
    {
        using var channel = new RpcChannel(options);
        await foreach (var frame in channel.DuplexAsync(PresenceMethods.Frames, frames.ReadAllAsync(ending), stop: ending))
            yield return frame;
    }

    private sealed record Answering(WireSetup Setup, Func<ImmutableArray<SeenLife>> Circle)
    {
        internal PresenceHello Hello(ManagerLife caller)
        {
            var circle = Circle();
            return new()
            {
                From = Setup.Self.ToString(), To = caller.ToString(), Joined = circle.Any(l => l.Life == Setup.Self),
                Sees = circle.Any(l => l.Life == caller),
            };
        }
    }
}
