using Akka.Actor.Setup;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Gossip;

/// <summary>
/// The settings of <see cref="WireTransport"/>, which Akka creates by reflection: this manager's incarnation, and how to reach others.
/// </summary>
/// <param name="dial">Throws if the incarnation cannot be reached, or has ended.</param>
/// <param name="stop">Ends all connections.</param>
internal sealed class WireSetup(
    Incarnation self, Func<Incarnation, CancellationToken, Task<FrameConnection>> dial, ILogger log, CancellationToken stop) : Setup
{
    private readonly TaskCompletionSource<Func<FrameConnection, Task>> accept = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal Incarnation Self => self;

    internal ILogger Log => log;

    internal CancellationToken Stop => stop;

    internal Task<FrameConnection> DialAsync(Incarnation incarnation) => dial(incarnation, stop);

    /// <summary>Hands over a call from another incarnation. Completes when the connection has ended.</summary>
    internal async Task AcceptAsync(FrameConnection wire) => await (await accept.Task.WaitAsync(wire.Ending))(wire);

    internal void Serve(Func<FrameConnection, Task> handler) => accept.TrySetResult(handler);
}
