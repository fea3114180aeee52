using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>
/// Sends the newest report on each volume to the leader: once in each session, and when it has changed. Each may become a log entry, so
/// those that differ only in their figures wait for <see cref="FigureDelay"/>. Thread-safe.
/// </summary>
internal sealed class VolumeReporter(TimeProvider time)
{
    private static readonly TimeSpan FigureDelay = TimeSpan.FromSeconds(2);
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(50), Max = TimeSpan.FromSeconds(2) };

    private readonly Lock guard = new();
    private readonly AsyncSignal changed = new();
    private readonly Dictionary<string, (string All, string Decisive)> digests = new(StringComparer.Ordinal);
    private readonly Dictionary<string, VolumeReport> pending = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Func<VolumeReport?>> builders = new(StringComparer.Ordinal);
    private volatile string? session;
    private volatile bool isUrgent;

    /// <summary>The node has a session, and has got its records.</summary>
    internal bool HasSession => session is not null;

    /// <summary>Reports that were made from an earlier session's records are dropped. Each loop makes a new one.</summary>
    /// <param name="id">Null: there is no session.</param>
    internal void UseSession(string? id)
    {
        lock (guard)
        {
            session = id;
            digests.Clear();
            pending.Clear();
            builders.Clear();
        }
    }

    /// <param name="build">Makes the report with the present results of the volume's jobs; null: there is nothing to report.</param>
    internal void Set(string name, Func<VolumeReport?> build)
    {
        lock (guard)
        {
            if (session is null || build() is not { } report)
            {
                builders.Remove(name);
                digests.Remove(name);
                pending.Remove(name);
                return;
            }

            builders[name] = build;
            var next = (All: ModelJson.Digest(report), Decisive: ModelJson.Digest(VolumeReportPlan.WithoutFigures(report)));
            var last = digests.GetValueOrDefault(name);
            if (next == last)
                return;
            (digests[name], pending[name]) = (next, report);
            isUrgent |= next.Decisive != last.Decisive;
        }

        changed.NotifyAll();
    }

    /// <summary>Changes the results of several volumes so that the leader gets all changes in one message.</summary>
    internal void ChangeAll(IEnumerable<string> names, Action<string> change)
    {
        lock (guard)
        {
            foreach (var name in names)
            {
                change(name);
                if (builders.GetValueOrDefault(name) is { } build)
                    Set(name, build);
            }
        }
    }

    /// <summary>Lets the volume's next report pass although it may equal the last one, because the record has changed.</summary>
    internal void Forget(string name)
    {
        lock (guard)
        {
            digests.Remove(name);
            builders.Remove(name);
        }
    }

    internal async Task RunAsync(IDispatcher dispatcher, NodeId node, LoopWork work, CancellationToken stop)
    {
        var attempt = 0;
        while (true)
        {
            await changed.UntilAsync(HasPending, stop);
            await changed.UntilAsync(() => isUrgent, FigureDelay, time, stop);
            if (Take(node) is not { } report)
                continue;
            try
            {
                await dispatcher.ReportAsync(report, stop);
                Acknowledge(report);
                attempt = 0;
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                if (++attempt > 3) // the first failures usually mean that the session has ended, which is logged
                    work.ReportFailure("reporting volumes", e);
                isUrgent = true;
                await changed.UntilAsync(() => session != report.SessionId, Retry.Delay(attempt, 0), time, stop);
            }
        }
    }

    private bool HasPending()
    {
        lock (guard)
            return pending.Count > 0;
    }

    private TaskStatusReport? Take(NodeId node)
    {
        lock (guard)
        {
            isUrgent = false;
            return session is { } id && pending.Count > 0 ? new() { NodeId = node, SessionId = id, Volumes = [.. pending.Values] } : null;
        }
    }

    private void Acknowledge(TaskStatusReport sent)
    {
        lock (guard)
        {
            foreach (var report in sent.Volumes.Where(report => ReferenceEquals(pending.GetValueOrDefault(report.Name), report)))
                pending.Remove(report.Name);
        }
    }
}
