using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Carries out the <see cref="DeregistrationPlan"/>: a task is not stopped while other nodes send connections to it.</summary>
internal sealed class DeferredStops(SessionTable sessions, TimeProvider time, ILogger log)
{
    internal DeregistrationPlan Next(EndpointMap map, NodeId node, SentState sent, DeregistrationPlan before)
    {
        var leaving = DeregistrationPlan.Leaving(map.State, node, sent);
        if (leaving.Count == 0)
            return DeregistrationPlan.None;
        var others = sessions.Others(map, node);
        var next = before.Next(leaving, others, sessions.Now);
        foreach (var task in leaving.Where(t => !next.Holds(t.Id)))
        {
            if (others.FirstOrDefault(o => o.Index < task.Version.Index) is { Node.Value: not null } unaware)
                log.StoppedUnconfirmed(task.Id, unaware.Node);
        }

        return next;
    }

    /// <summary>Waits until one of the tasks can be stopped.</summary>
    internal async Task OverAsync(DeregistrationPlan held, EndpointMap map, NodeId node, CancellationToken stop)
    {
        using var late = new CancellationTokenSource((held.Until - sessions.Now).RoundedUp(), time);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        try
        {
            while (true)
            {
                var next = sessions.ProgressAsync(ends.Token);
                if (held.IsOver(sessions.Others(map, node), sessions.Now))
                    ends.Cancel();
                await next;
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The other nodes have confirmed, or the time is over.
        }
    }
}
