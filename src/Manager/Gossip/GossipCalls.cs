using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Gossip;

/// <summary>The client and the server of the gossip calls between managers. A caller is identified by its certificate.</summary>
/// <param name="channelOptions">Returns how to reach a manager now; null if that is not known.</param>
public sealed class GossipCalls(Func<NodeId, RpcChannelOptions?> channelOptions)
{
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(3);
    private volatile Responder? responder;

    /// <summary>Sets the incarnation that responds from now on. With null, calls are refused.</summary>
    /// <param name="members">The incarnations that it sees.</param>
    internal void SetResponder(WireSetup? incarnation, Func<ImmutableArray<IncarnationStatus>> members) =>
        responder = incarnation is null ? null : new(incarnation, members);

    /// <summary>Serves the calls with the manager that runs at the moment.</summary>
    public static void Map(RpcServer server, Func<GossipCalls?> current) => server.MapDuplex(
        GossipMethods.Frames, RpcAccess.Manager,
        (frames, call) => RespondAsync(
            current()?.responder
                ?? throw new RpcException(RpcStatus.Unavailable, "this manager does not take part in the managers' presence now"),
            frames, call));

    /// <summary>Asks a manager for the name of its present incarnation, and whether that has joined a gossip cluster.</summary>
    /// <exception cref="RpcException">The manager does not answer, or has no incarnation now.</exception>
    internal async Task<GossipHello> AskAsync(Incarnation self, NodeId node, CancellationToken stop)
    {
        await using var wire = Open(new(node, 0), new() { From = self.ToString() }, stop);
        wire.Close(HelloTimeout);
        return await ReadHelloAsync(wire, stop);
    }

    /// <summary>Opens a connection for frames to an incarnation.</summary>
    /// <exception cref="RpcException">The incarnation does not answer, or has ended.</exception>
    internal async Task<FrameConnection> DialAsync(Incarnation self, Incarnation incarnation, CancellationToken stop)
    {
        var wire = Open(incarnation, new() { From = self.ToString(), To = incarnation.ToString(), Compresses = true }, stop);
        try
        {
            wire.Limit(HelloTimeout);
            var hello = await ReadHelloAsync(wire, stop);
            if (hello.From != incarnation.ToString())
                throw new RpcException(RpcStatus.NotFound, $"{incarnation} is over: {hello.From} answers instead");
            if (hello.Compresses)
                wire.StartCompression();
            wire.Limit(Timeout.InfiniteTimeSpan);
            return wire;
        }
        catch
        {
            await wire.DisposeAsync();
            throw;
        }
    }

    private static async Task<GossipHello> ReadHelloAsync(FrameConnection wire, CancellationToken stop)
    {
        try
        {
            return GossipMethods.Read(
                await wire.ReadAsync() ?? throw new RpcException(RpcStatus.Internal, $"{wire.Peer.Node} ended the call without an answer"));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new RpcException(RpcStatus.DeadlineExceeded, $"{wire.Peer.Node} did not answer within {HelloTimeout.TotalSeconds:0} seconds");
        }
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> RespondAsync(
        Responder incarnation, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, RpcServerCall call,
        [EnumeratorCancellation] CancellationToken stop = default)
    {
        var caller = call.Peer?.NodeId ?? throw new RpcException(RpcStatus.Unauthenticated, "a manager needs a certificate for this call");
        var wire = new FrameConnection(new(caller, 0), ending => frames.GetAsyncEnumerator(ending), call.Stop);
        using var over = incarnation.Setup.Stop.UnsafeRegister(static w => ((FrameConnection)w!).Limit(TimeSpan.Zero), wire);
        var serving = Task.CompletedTask;
        try
        {
            wire.Limit(HelloTimeout);
            var hello = await ReadHelloAsync(wire, call.Stop);
            wire.Limit(Timeout.InfiniteTimeSpan);
            wire.Peer = Check(hello, caller, incarnation.Setup.Self);
            yield return GossipMethods.Write(incarnation.Hello(wire.Peer));
            if (hello.To.Length == 0)
                yield break;
            if (hello.Compresses)
                wire.StartCompression();
            serving = incarnation.Setup.AcceptAsync(wire);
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
    internal static Incarnation Check(GossipHello hello, NodeId caller, Incarnation self)
    {
        if (Incarnation.Parse(hello.From) is not { } from || from.Node != caller)
            throw new RpcException(RpcStatus.PermissionDenied, $"node {caller} cannot speak as {hello.From}");
        return hello.To.Length == 0 || hello.To == self.ToString()
            ? from
            : throw new RpcException(RpcStatus.NotFound, $"{hello.To} is over: {self} answers instead");
    }

    private FrameConnection Open(Incarnation incarnation, GossipHello hello, CancellationToken stop)
    {
        var options = channelOptions(incarnation.Node) ?? throw new RpcException(RpcStatus.Unavailable, $"the address of manager {incarnation.Node} is not known");
        FrameConnection? wire = null;
        wire = new(incarnation, ending => CallAsync(options, wire!.Outgoing, ending).GetAsyncEnumerator(ending), stop);
        wire.TryWrite(GossipMethods.Write(hello));
        return wire;
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> CallAsync(
        RpcChannelOptions options, ChannelReader<ReadOnlyMemory<byte>> frames, [EnumeratorCancellation] CancellationToken ending)
    {
        using var channel = new RpcChannel(options);
        await foreach (var frame in channel.DuplexAsync(GossipMethods.Frames, frames.ReadAllAsync(ending), stop: ending))
            yield return frame;
    }

    private sealed record Responder(WireSetup Setup, Func<ImmutableArray<IncarnationStatus>> Members)
    {
        internal GossipHello Hello(Incarnation caller)
        {
            var members = Members();
            return new()
            {
                From = Setup.Self.ToString(), To = caller.ToString(), Joined = members.Any(l => l.Incarnation == Setup.Self),
                Sees = members.Any(l => l.Incarnation == caller), Compresses = true,
            };
        }
    }
}
