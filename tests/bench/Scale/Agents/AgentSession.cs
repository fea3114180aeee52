using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Bench.Scale.Agents;

/// <summary>One session of a simulated node: the search for the leader, the stream of assignments, heartbeats and reports.</summary>
internal sealed class AgentSession(SimulatedNode node, ManagerConnections managers, AgentContext context) : IDisposable
{
    private readonly ClusterDispatcher dispatcher = managers.Dispatcher;
    private readonly SemaphoreSlim heartbeatDue = new(0);
    private ulong endpointsInForce;

    /// <summary>Whether the node has received its tasks through this session.</summary>
    internal bool IsEstablished { get; private set; }

    /// <summary>Returns when the manager ends the session, and throws the first failure otherwise.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        using var session = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var messages = dispatcher.SessionAsync(node.Request, session.Token).GetAsyncEnumerator(session.Token);
        await (context.Dials?.WaitAsync(stop) ?? Task.CompletedTask);
        try
        {
            if (!await messages.MoveNextAsync())
                return;
        }
        finally
        {
            context.Dials?.Release();
        }

        if (!context.KeepsFollowers)
            managers.CloseIdle();
        var id = messages.Current.SessionId;
        var established = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task[] loops =
        [
            SendHeartbeatsAsync(messages.Current, session.Token), SendReportsAsync(id, established.Task, session.Token),
            ReceiveAsync(messages, established),
        ];
        var first = await Task.WhenAny(loops);
        await session.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the others fail because the first one has
        if (IsEstablished)
            context.AddSessions(-1);
        await first;
    }

    public void Dispose() => heartbeatDue.Dispose();

    private async Task ReceiveAsync(IAsyncEnumerator<Assignments> messages, TaskCompletionSource established)
    {
        var sequence = messages.Current.Sequence;
        do
        {
            var message = messages.Current;
            if (message.Sequence != sequence++)
                throw new InvalidOperationException($"node {node.Id} got message {message.Sequence} in place of {sequence - 1}");
            context.Messages.Add();
            if (message.Partial)
                continue;
            node.Tasks.Apply(message);
            if (message.Endpoints is not null)
                ConfirmEndpoints(message);
            if (established.TrySetResult())
            {
                IsEstablished = true;
                node.Sessions++;
                context.AddSessions(1);
                node.Joined.TrySetResult();
            }
        }
        while (await messages.MoveNextAsync());
    }

    /// <summary>Sends a heartbeat at once if the stop of a task on another node may wait for it, and with an older leader always.</summary>
    private void ConfirmEndpoints(Assignments message)
    {
        Volatile.Write(ref endpointsInForce, message.Sequence);
        if (message.NeedsConfirmation != false && heartbeatDue.CurrentCount == 0)
            heartbeatDue.Release();
    }

    private async Task SendHeartbeatsAsync(Assignments first, CancellationToken stop)
    {
        var session = first.SessionId;
        var period = TimeSpan.FromSeconds(Math.Max(1, first.Spread.TotalSeconds) * (1 - (Chance.Fraction() / 2)));
        while (true)
        {
            await heartbeatDue.WaitAsync(period, stop);
            var request = new HeartbeatRequest
            {
                NodeId = node.Id, SessionId = session, Endpoints = Volatile.Read(ref endpointsInForce), Load = node.Tasks.Sample(),
            };
            period = (await dispatcher.HeartbeatAsync(request, stop)).Period;
            context.Heartbeats.Add();
        }
    }

    /// <summary>Sends one report at a time. A report that fails ends the session, and the next session sends it again.</summary>
    private async Task SendReportsAsync(string session, Task established, CancellationToken stop)
    {
        await established.WaitAsync(stop);
        while (true)
        {
            var updates = await node.Tasks.NextReportAsync(stop);
            await dispatcher.ReportAsync(new() { NodeId = node.Id, SessionId = session, Updates = updates }, stop);
            node.Tasks.Acknowledge(updates);
            context.Reports.Add();
        }
    }
}
