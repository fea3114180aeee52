using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>/services/{id}/logs</c> and <c>/tasks/{id}/logs</c>: the output of tasks. With <c>details</c>, each line names its task.
/// </summary>
/// <param name="sent">Gets every task whose lines were sent.</param>
internal sealed class LogApi(ClusterAccess access, LoggedTasks sent, TimeProvider time, ILogger log)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/services/{id}/logs", Permission.ReadStack, r =>
        {
            var service = ClusterLookup.Service(access.StateFor(r), r.Argument("id"));
            var scope = new LogScope(service.Id) { Run = r.OptionalNumber("run") is { } number ? IterationOf(service, number) : null };
            return RespondAsync(r, service.Spec.TaskTemplate.ContainerSpec?.Tty ?? false, scope);
        });
        router.Map("GET", "/tasks/{id}/logs", Permission.ReadStack, r =>
        {
            var task = ClusterLookup.Task(access.StateFor(r), r.Argument("id"));
            return RespondAsync(r, task.Spec.ContainerSpec?.Tty ?? false, new(task.ServiceId, task.Id));
        });
    }

    private static ObjectVersion IterationOf(Service job, ulong number) =>
        job.ScheduleStatus?.Runs.FirstOrDefault(run => (ulong)run.Number == number) switch
        {
            null => throw new ApiException(404, $"service {job.Spec.Name} has no run {number} in its history"),
            { JobIteration: { } iteration } => iteration,
            var run => throw new ApiException(409, $"{job.Spec.Name} has no log of this run: {ScheduleText.Describe(run)}"),
        };

    private async Task RespondAsync(ApiRequest request, bool tty, LogScope scope)
    {
        var manager = access.Manager;
        var query = request.LogQuery(time.GetUtcNow());
        var details = request.Flag("details");
        var frames = await request.LogAsync(tty ? LogFraming.Raw : LogFraming.Multiplexed, request.Flag("timestamps"));
        var missing = new ConcurrentQueue<string>();
        var lines = query.Follow
            ? new LogFollower(manager.Cluster, manager.Logs, scope, query, new(time, log)).ReadAsync(request.Stop)
            : ReadExistingAsync(manager, scope, query, missing, request.Stop);
        await frames.WriteAllAsync(lines, Write, request.Stop);
        if (!missing.IsEmpty)
            await frames.WriteErrorAsync($"Error grabbing logs: {LogText.Incomplete(missing)}", request.Stop);

        void Write(TaskLine line, LogFrames frame)
        {
            if (details)
                sent.Remember(line.Task);
            // The attributes may hold values of the environment.
            frame.Write(
                line.Record, details ? Context(line.Task, request.IsRedacted ? null : line.Record.Attributes) : "");
        }
    }

    /// <summary>The docker client uses these three labels to find the task that wrote a line.</summary>
    private static string Context(ServiceTask task, IEnumerable<KeyValuePair<string, string>>? attributes) => LogFrames.Details(
    [
        .. attributes?.Where(a => !a.Key.StartsWith("com.docker.swarm.", StringComparison.Ordinal)) ?? [],
        new("com.docker.swarm.node.id", task.NodeId.Value),
        new("com.docker.swarm.service.id", task.ServiceId.Value),
        new("com.docker.swarm.task.id", task.Id.Value),
    ]);

    private IAsyncEnumerable<TaskLine> ReadExistingAsync(
        RunningManager manager, LogScope scope, LogQuery query, ConcurrentQueue<string> missing, CancellationToken stop) =>
        LogMerge.ByTimeAsync(
            [.. scope.Tasks(manager.Cluster.Current).Where(LogText.HasLog)
                .Select(t => ReadTaskAsync(manager, t, query, missing, stop))], stop);

    /// <summary>
    /// If this task's log cannot be read, the others are still sent and the reason follows after them. A task that was deleted in the
    /// meantime is no reason.
    /// </summary>
    private async IAsyncEnumerable<TaskLine> ReadTaskAsync(
        RunningManager manager, ServiceTask task, LogQuery query, ConcurrentQueue<string> missing,
        [EnumeratorCancellation] CancellationToken stop)
    {
        await using var records = manager.Logs.ReadAsync(task, query, stop).GetAsyncEnumerator(stop);
        while (true)
        {
            try
            {
                if (!await records.MoveNextAsync())
                    yield break;
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                if (LogText.IsDeleted(manager.Cluster, task))
                    yield break;
                log.TaskLogFailed(e, task.Id);
                missing.Enqueue($"task {TaskText.Name(task)}: {e.Message}");
                yield break;
            }

            yield return new TaskLine(task, records.Current);
        }
    }
}
