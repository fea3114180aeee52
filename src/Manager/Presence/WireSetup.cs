using Akka.Actor.Setup;
using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Presence;

/// <summary>
/// The settings of <see cref="WireTransport"/>, which Akka creates by reflection: this manager's incarnation, and how to reach others.
/// </summary>
/// <param name="dial">Throws if the incarnation cannot be reached, or is over.</param>
/// <param name="stop">Ends all connections.</param>
internal sealed class WireSetup(
    ManagerLife self, Func<ManagerLife, CancellationToken, Task<Wire>> dial, ILogger log, CancellationToken stop) : Setup
{
    private readonly TaskCompletionSource<Func<Wire, Task>> accept = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal ManagerLife Self => self;

    internal ILogger Log => log;

    internal CancellationToken Stop => stop;

    internal Task<Wire> DialAsync(ManagerLife life) => dial(life, stop);

    /// <summary>Hands over a call from another incarnation. Completes when the connection has ended.</summary>
    internal async Task AcceptAsync(Wire wire) => await (await accept.Task.WaitAsync(wire.Ending))(wire);

    internal void Serve(Func<Wire, Task> handler) => accept.TrySetResult(handler);
}
