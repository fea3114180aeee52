using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>A worker without a host: it has a certificate and holds sessions as a real agent does, and runs no container.</summary>
internal sealed class SimulatedNode(NodeCredentials credentials, SessionRequest request, AgentContext context) : IDisposable
{
    /// <summary>The same as a real agent's.</summary>
    private static readonly Backoff Reconnect = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(1) };

    private CancellationTokenSource? connected;

    internal NodeId Id => credentials.NodeId;

    internal SessionRequest Request => request;

    internal NodeTasks Tasks { get; } = new(credentials.NodeId, context);

    /// <summary>The managers that the node knows when it connects.</summary>
    internal required IReadOnlyList<ManagerPeer> Managers { get; set; }

    /// <summary>Completes when the first session is established.</summary>
    internal TaskCompletionSource Joined { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of sessions that have been established.</summary>
    internal int Sessions { get; set; }

    internal bool IsConnected => connected is not null;

    /// <summary>Ends with the connection. It fails if a manager breaks the protocol.</summary>
    internal Task Loop { get; private set; } = Task.CompletedTask;

    internal void Connect()
    {
        connected = new();
        Loop = HoldSessionsAsync(connected.Token);
    }

    /// <summary>Closes the connection. The tasks keep running.</summary>
    internal async Task DisconnectAsync()
    {
        using var ending = connected;
        connected = null;
        if (ending is null)
            return;
        await ending.CancelAsync();
        await Loop;
    }

    public void Dispose()
    {
        connected?.Dispose();
        Tasks.Dispose();
    }

    private async Task HoldSessionsAsync(CancellationToken stop)
    {
        using var managers = new ManagerConnections(credentials, Managers, context.KeepsFollowers);
        var attempt = 0;
        while (!stop.IsCancellationRequested)
        {
            using (var session = new AgentSession(this, managers, context))
            {
                try
                {
                    await session.RunAsync(stop);
                    CountFailure("ended by the manager");
                }
                catch (Exception failure) when (stop.IsCancellationRequested && failure is OperationCanceledException or RpcException)
                {
                    break;
                }
                catch (RpcException failure)
                {
                    CountFailure(Sessions == 0 ? $"{failure.Status} before the first session" : failure.Status.ToString());
                }

                attempt = session.IsEstablished ? 1 : attempt + 1;
            }

            if (context is { Dials: not null, KeepsFollowers: false })
                managers.Reset();
            await Task.Delay(Reconnect.Delay(attempt, Chance.Fraction()), TimeProvider.System, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Managers = managers.Dispatcher.Managers;
    }

    private void CountFailure(string reason) => context.Failures.AddOrUpdate(reason, 1, (_, count) => count + 1);
}
