using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Writes the response to one request for logs. With <c>details</c>, each line names its task. Two parameters are orch's own: with
/// <c>names</c> the details have the task's name, and with <c>notices</c> all logs have frames, and missing lines are reported in frames of
/// their own.
/// </summary>
internal sealed class LogResponse(ApiRequest request, RunningManager manager, LogSelection logs, LoggedTasks sent, LoopServices services)
{
    private const string LabelPrefix = "com.docker.swarm.";

    /// <summary>A followed service in a crash loop has ever new tasks.</summary>
    private const int MaxContexts = 1024;

    private readonly bool hasDetails = request.Flag("details"), hasNames = request.Flag("names"), hasNoticeFrames = request.Flag("notices");
    private readonly ConcurrentQueue<string> missing = new();

    /// <summary>The details of lines without attributes, which are the same for all lines of a task.</summary>
    private readonly Dictionary<TaskId, string> contexts = [];

    private bool IsFramed => hasNoticeFrames || logs.Spec.ContainerSpec is not { Tty: true };

    internal async Task WriteAsync()
    {
        request.MaskAs(logs.Service.Spec.Labels);
        var frames = await request.LogAsync(IsFramed ? LogFraming.Multiplexed : LogFraming.Raw, logs.Query);
        if (hasNoticeFrames && logs.Query.Grep is not null)
            await frames.WriteScopeAsync(LogNoticePlan.DescribeScope(logs, manager.Cluster.Current), request.Stop);
        foreach (var notice in logs.Query.HasPeriod() ? LogNoticePlan.Describe(logs.Service.Spec.Name, logs.Archives) : [])
            await WriteNoticeAsync(frames, notice);
        var search = new ArchiveSearch(manager);
        var archived = logs.Archives.Where(one => one.Summary.Sample is not null)
            .Select(one => CatchAsync(
                search.ReadAsync(one, logs.Service, request.Stop), failure => Report(one.Node, failure), request.Stop));
        var recorded = logs.Recorded
            .Select(task => CatchAsync(ReadAsync(task, request.Stop), failure => Report(task, failure), request.Stop));
        var lines = logs.Query.Follow
            ? new LogFollower(manager.Cluster, manager.Logs, logs.Scope, logs.Query, services)
            {
                Recorded = logs.Recorded, Archived = ReportMissingAsync(LogMerge.ByTimeAsync([.. archived], request.Stop)),
            }.ReadAsync(request.Stop)
            : LogMerge.ByTimeAsync([.. archived, .. recorded], request.Stop);
        await frames.WriteAllAsync(lines, Write, request.Stop);
        if (!missing.IsEmpty)
            await frames.WriteErrorAsync($"Error grabbing logs: {LogText.Incomplete(missing)}", request.Stop);
    }

    /// <summary>Stock clients get a line on stderr. In the log of a terminal, that line could not be told from the task's output.</summary>
    private async Task WriteNoticeAsync(LogFrames frames, string notice)
    {
        if (hasNoticeFrames)
            await frames.WriteNoticeAsync(notice, request.Stop);
        else if (IsFramed && logs.Query.Stderr)
            Write(OwnLine(notice), frames);
    }

    /// <summary>The docker client refuses a line without a task, so the line gets a task that stands for orch.</summary>
    private TaskLine OwnLine(string sentence) => new(
        ArchiveSearch.Rebuild(new(new($"orch-notice-{logs.Service.Id}"), logs.Service.Id, 0, 0), logs.Service, manager.Self),
        new() { Time = services.Time.GetUtcNow(), Stream = "stderr", Line = Encoding.UTF8.GetBytes($"[orch: {sentence}]\n") });

    private void Write(TaskLine line, LogFrames frames)
    {
        if (hasDetails)
            sent.Remember(line.Task);
        frames.Write(line.Record, hasDetails ? Describe(line) : "", line.Task.Id.Value);
    }

    private string Describe(TaskLine line)
    {
        // The attributes may hold values of the environment.
        if (!request.IsRedacted && line.Record.Attributes is { } attributes)
            return Context(line.Task, attributes);
        if (contexts.TryGetValue(line.Task.Id, out var known))
            return known;
        if (contexts.Count == MaxContexts)
            contexts.Clear();
        return contexts[line.Task.Id] = Context(line.Task, attributes: null);
    }

    /// <summary>The docker client uses the three ids to find the task that wrote a line.</summary>
    private string Context(ServiceTask task, IEnumerable<KeyValuePair<string, string>>? attributes) => LogFrames.Details(
    [
        .. attributes?.Where(a => !a.Key.StartsWith(LabelPrefix, StringComparison.Ordinal)) ?? [],
        new(LabelPrefix + "node.id", task.NodeId.Value),
        new(LabelPrefix + "service.id", task.ServiceId.Value),
        new(LabelPrefix + "task.id", task.Id.Value),
        .. hasNames ? [new(LabelPrefix + "task.name", TaskText.ShortName(task))] : (KeyValuePair<string, string>[])[],
    ]);

    private async IAsyncEnumerable<TaskLine> ReadAsync(ServiceTask task, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var record in manager.Logs.ReadAsync(task, logs.Query, stop))
            yield return new(task, record);
    }

    /// <summary>A followed log has no end at which its failures could be reported.</summary>
    private async IAsyncEnumerable<TaskLine> ReportMissingAsync(IAsyncEnumerable<TaskLine> lines)
    {
        await foreach (var line in lines)
            yield return line;
        if (!missing.IsEmpty)
            yield return OwnLine(LogText.Incomplete(missing));
        missing.Clear();
    }

    /// <summary>If one log cannot be read, the others are still sent and the reason follows after them.</summary>
    private static async IAsyncEnumerable<TaskLine> CatchAsync(
        IAsyncEnumerable<TaskLine> source, Action<Exception> report, [EnumeratorCancellation] CancellationToken stop)
    {
        await using var lines = source.GetAsyncEnumerator(stop);
        while (true)
        {
            try
            {
                if (!await lines.MoveNextAsync())
                    yield break;
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                report(failure);
                yield break;
            }

            yield return lines.Current;
        }
    }

    private void Report(Node node, Exception failure) =>
        missing.Enqueue($"the ended tasks of {NodeFaults.NameOf(node)}: {failure.Message}");

    private void Report(ServiceTask task, Exception failure)
    {
        if (LogText.IsDeleted(manager.Cluster, task))
            return;
        services.Log.TaskLogFailed(failure, task.Id);
        missing.Enqueue($"task {TaskText.Name(task)}: {failure.Message}");
    }
}
