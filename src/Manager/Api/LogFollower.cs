using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Follows the logs of all current tasks at once, and of tasks that are created later, until the client disconnects. The logs of one task
/// or of a job's run end with their last line.
/// </summary>
internal sealed class LogFollower(ICluster cluster, ITaskLogs logs, LogScope scope, LogQuery query, LoopServices services)
{
    /// <summary>The delay before a node that did not respond is asked again.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly TimeProvider time = services.Time;
    private readonly ILogger log = services.Log;
    private readonly Channel<TaskLine> lines = Channel.CreateBounded<TaskLine>(256); // full: the readers wait for the client
    private readonly Dictionary<TaskId, Task> readers = [];
    private Task archiveRead = Task.CompletedTask;

    /// <summary>The tasks that <see cref="Archived"/> leaves out. They are read even if their records have been deleted since.</summary>
    internal IReadOnlyList<ServiceTask> Recorded { get; init; } = [];

    /// <summary>The lines of tasks without a record, which are sent before all others.</summary>
    internal IAsyncEnumerable<TaskLine>? Archived { get; init; }

    internal async IAsyncEnumerable<TaskLine> ReadAsync([EnumeratorCancellation] CancellationToken stop)
    {
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = WatchAsync(leaving.Token);
        try
        {
            await foreach (var line in lines.Reader.ReadAllAsync(stop))
                yield return line;
        }
        finally
        {
            await leaving.CancelAsync();
            await watching;
        }
    }

    private async Task WatchAsync(CancellationToken leaving)
    {
        try
        {
            archiveRead = CopyArchivedAsync(leaving);
            await BeginReadersAsync(leaving);
            await archiveRead;
            if (scope.HasEnded(cluster.Current))
                await Task.WhenAll(readers.Values);
            lines.Writer.TryComplete();
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            lines.Writer.TryComplete();
        }
        catch (Exception failure)
        {
            lines.Writer.TryComplete(failure);
        }
        finally
        {
            await Task.WhenAll(readers.Values.Append(archiveRead));
        }
    }

    private async Task CopyArchivedAsync(CancellationToken leaving)
    {
        if (Archived is null)
            return;
        try
        {
            await foreach (var line in Archived.WithCancellation(leaving))
            {
                // A task that has started since the request began has a reader of its own.
                if (!cluster.Current.Tasks.ContainsKey(line.Task.Id))
                    await lines.Writer.WriteAsync(line, leaving);
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or ChannelClosedException)
        {
            // The client left, or the reader gets the failure of the watch.
        }
    }

    /// <summary>Returns when the scope gets no further task, or the manager stops.</summary>
    private async Task BeginReadersAsync(CancellationToken leaving)
    {
        // The watch begins before the state is read, so that no task is missed in between.
        using var watching = CancellationTokenSource.CreateLinkedTokenSource(leaving);
        await using var changes = cluster.WatchAsync(watching.Token).GetAsyncEnumerator(watching.Token);
        var change = changes.MoveNextAsync().AsTask();
        Begin(Recorded.Concat(scope.Tasks(cluster.Current)), query, leaving);
        var withoutTail = query with { Tail = null }; // of a task that starts during the call, every line is new
        while (!scope.HasEnded(cluster.Current))
        {
            if (!await change)
                return;
            if (changes.Current.After is ServiceTask task && scope.Includes(task))
                Begin([task], withoutTail, leaving);
            change = changes.MoveNextAsync().AsTask();
        }

        await watching.CancelAsync();
        await ((Task)change).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Begin(scope.Tasks(cluster.Current), withoutTail, leaving);
    }

    private void Begin(IEnumerable<ServiceTask> tasks, LogQuery from, CancellationToken leaving)
    {
        foreach (var task in tasks)
        {
            if (LogText.HasLog(task) && !readers.ContainsKey(task.Id))
                readers.Add(task.Id, PumpAsync(task, from, leaving));
        }
    }

    private async Task PumpAsync(ServiceTask task, LogQuery from, CancellationToken leaving)
    {
        try
        {
            await archiveRead;
            var cursor = new LogCursor(from);
            var reported = false;
            while (true)
            {
                try
                {
                    await foreach (var record in logs.ReadAsync(task, cursor.Next(), leaving))
                    {
                        if (!cursor.Passes(record))
                            continue;
                        reported = false;
                        await lines.Writer.WriteAsync(new(task, record), leaving);
                    }

                    return;
                }
                catch (Exception failure) when (failure is not (OperationCanceledException or ChannelClosedException))
                {
                    if (LogText.IsDeleted(cluster, task))
                        return;
                    if (!reported)
                        await ReportAsync(task, failure, leaving);
                    reported = true;
                    if (failure is not NodeSilentException || scope.HasEnded(cluster.Current))
                        return;
                }

                await Task.Delay(RetryDelay, time, leaving);
                if (!cluster.Current.Tasks.ContainsKey(task.Id) || !cluster.Current.Nodes.ContainsKey(task.NodeId))
                    return;
            }
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            // The client left.
        }
        catch (ChannelClosedException)
        {
            // The watch failed, and the reader gets that failure.
        }
    }

    /// <summary>Reports the failure as a line of the log: an error frame would end the stream for all tasks.</summary>
    private ValueTask ReportAsync(ServiceTask task, Exception failure, CancellationToken leaving)
    {
        log.TaskLogFailed(failure, task.Id);
        var sentence = LogText.Incomplete([$"task {TaskText.Name(task)}: {failure.Message}"]);
        return lines.Writer.WriteAsync(
            new(task, new() { Time = time.GetUtcNow(), Stream = "stderr", Line = Encoding.UTF8.GetBytes($"[orch: {sentence}]\n") }),
            leaving);
    }
}
