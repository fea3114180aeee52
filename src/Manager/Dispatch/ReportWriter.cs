using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Writes nodes' reports on their tasks to the log.</summary>
/// <param name="notLeading">Makes the error for reports that arrive when the term of leadership has ended.</param>
internal sealed class ReportWriter(Cluster cluster, Func<RpcException> notLeading, TimeProvider time, ILogger log)
{
    private readonly Mailbox<PendingReport> reports = new(1024, OverflowPolicy.Wait);

    /// <summary>Completes when the report is stored.</summary>
    internal async Task StoreAsync(TaskStatusReport report, CancellationToken stop)
    {
        var pending = new PendingReport(report);
        await reports.SendAsync(pending, stop);
        using var cancel = stop.UnsafeRegister(static (done, token) => ((TaskCompletionSource)done!).TrySetCanceled(token), pending.Done);
        await pending.Done.Task;
    }

    /// <summary>Writes all waiting reports in one entry. The next ones gather while it is written; there is no other delay.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (await reports.Reader.WaitToReadAsync(stop))
        {
            var batch = new List<PendingReport>();
            while (reports.Reader.TryRead(out var report))
                batch.Add(report);
            var at = time.GetUtcNow();
            try
            {
                foreach (var (pending, update) in await Batch.ProposeAsync(
                    cluster, [.. batch.SelectMany(p => p.Report.Updates, (p, u) => (p, u))], some => Command(some, at), stop))
                {
                    log.ReportFaulty(pending.Report.NodeId, update.TaskId, update.Status.State);
                    // The agent repeats it after growing delays.
                    pending.Done.TrySetException(
                        new RpcException(RpcStatus.Internal, $"the state of task {update.TaskId} could not be applied"));
                }

                foreach (var pending in batch)
                    pending.Done.TrySetResult();
            }
            catch (ClusterUnavailableException failure)
            {
                log.ReportsDropped(batch.Count, failure.Message);
                foreach (var pending in batch)
                    pending.Done.TrySetException(new RpcException(RpcStatus.Unavailable, failure.Message, failure));
            }
            catch (OperationCanceledException)
            {
                foreach (var pending in batch)
                    pending.Done.TrySetException(notLeading());
                throw;
            }
        }
    }

    /// <summary>Refuses the reports that still wait when the term has ended.</summary>
    internal void RefuseWaiting()
    {
        while (reports.Reader.TryRead(out var left))
            left.Done.TrySetException(notLeading());
    }

    private static ReportTasks Command(ImmutableArray<(PendingReport Pending, TaskStatusUpdate Update)> updates, DateTimeOffset at) =>
        new([.. updates.GroupBy(u => u.Pending.Report.NodeId, u => u.Update).Select(node => new NodeReport(node.Key, [.. node]))])
        {
            At = at,
        };

    private sealed class PendingReport(TaskStatusReport report)
    {
        internal TaskStatusReport Report { get; } = report;
        internal TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
