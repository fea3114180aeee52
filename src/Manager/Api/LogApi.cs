using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Api;

/// <summary><c>/services/{id}/logs</c> and <c>/tasks/{id}/logs</c>: the output of tasks, also of those that have no record.</summary>
/// <param name="sent">Gets every task whose lines were sent.</param>
internal sealed class LogApi(ClusterAccess access, LoggedTasks sent, TimeProvider time, ILogger log)
{
    /// <summary>The length of a short id. A shorter text is not worth a call to every node.</summary>
    private const int MinArchivedIdLength = 12;

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/services/{id}/logs", Permission.ReadStack, RespondForServiceAsync);
        router.Map("GET", "/tasks/{id}/logs", Permission.ReadStack, RespondForTaskAsync);
    }

    private static JobRun RunOf(Service job, ulong number) =>
        job.ScheduleStatus?.Runs.FirstOrDefault(run => (ulong)run.Number == number) switch
        {
            null => throw new ApiException(404, $"service {job.Spec.Name} has no run {number} in its history"),
            { JobIteration: not null } run => run,
            var run => throw new ApiException(409, $"{job.Spec.Name} has no log of this run: {ScheduleText.Describe(run)}"),
        };

    private async Task RespondForServiceAsync(ApiRequest request)
    {
        var state = access.StateFor(request);
        var service = FindService(request, state, request.Argument("id"));
        var run = request.OptionalNumber("run") is { } number ? RunOf(service, number) : null;
        var scope = new LogScope(service.Id) { Run = run?.JobIteration };
        var query = request.LogQuery(time.GetUtcNow());
        List<ServiceTask> recorded = [.. scope.Tasks(state).Where(LogText.HasLog)];
        var byNode = recorded.ToLookup(task => task.NodeId.Value, task => task.Id, StringComparer.Ordinal);
        var began = run?.StartedAt ?? service.CreatedAt;
        var archives = await new ArchiveSearch(access.Manager).AskAsync(
            ArchiveSearch.Candidates(state, query.Since > began ? query.Since.Value : began),
            node => new() { Service = service.Id, Iteration = scope.Run?.Index ?? 0, Recorded = [.. byNode[node.Id.Value]], Lines = query },
            request.Stop);

        // The nodes know the gaps of a service, and not which run they belong to.
        if (run is not null)
            archives = [.. archives.Select(one => Within(one, run))];
        await RespondAsync(request, new(scope, query, service, service.Spec.TaskTemplate) { Recorded = recorded, Archives = archives });
    }

    private Service FindService(ApiRequest request, ClusterState state, string reference)
    {
        try
        {
            return ClusterLookup.Service(state, reference);
        }
        catch (ApiException e) when (e.Status == 404 && RemovedServices.Find(access.State, request, reference) is { } removed)
        {
            return removed;
        }
    }

    private static NodeArchive Within(NodeArchive archive, JobRun run) => archive with
    {
        Summary = archive.Summary with
        {
            Gaps = [.. archive.Summary.Gaps.Where(gap => !(gap.To < run.StartedAt || gap.From > run.EndedAt))],
        },
    };

    private async Task RespondForTaskAsync(ApiRequest request)
    {
        var (state, id) = (access.StateFor(request), request.Argument("id"));
        if (id.Length >= MinArchivedIdLength && id.All(char.IsAsciiLetterOrDigit) && !state.Tasks.WithIdPrefix(id).Any()
            && await FindArchivedAsync(request, state, id) is { } archived)
        {
            await RespondAsync(request, archived);
            return;
        }

        var task = ClusterLookup.Task(state, id);
        var query = request.LogQuery(time.GetUtcNow());
        List<ServiceTask> recorded = LogText.HasLog(task) ? [task] : [];
        var archives = await new ArchiveSearch(access.Manager).AskAsync(
            recorded.Where(_ => query.HasPeriod()).Select(one => state.Nodes.GetValueOrDefault(one.NodeId)).OfType<Node>(),
            _ => new() { TaskPrefix = task.Id.Value, Recorded = [task.Id], Lines = query }, request.Stop);
        var service = state.Services.GetValueOrDefault(task.ServiceId)
            ?? new() { Id = task.ServiceId, Spec = new() { Name = task.ServiceName } };

        // If the task's node fails, the read of the log says so.
        await RespondAsync(request, new(new(task.ServiceId, task.Id), query, service, task.Spec)
        {
            Recorded = recorded, Archives = [.. archives.Where(one => one.Problem is null)],
        });
    }

    /// <summary>Null if no node has the task's log, or if the caller cannot see the task's service.</summary>
    private async Task<LogSelection?> FindArchivedAsync(ApiRequest request, ClusterState state, string id)
    {
        var query = request.LogQuery(time.GetUtcNow()) with { Follow = false };
        var archives = await new ArchiveSearch(access.Manager).AskAsync(
            ArchiveSearch.Candidates(state, DateTimeOffset.MinValue), _ => new() { TaskPrefix = id }, request.Stop);
        if (archives.FirstOrDefault(one => one.Summary.Sample is not null) is not { Summary.Sample: { } task } found)
            return null;
        var service = state.Services.GetValueOrDefault(task.Service) is { PendingDelete: false } present
            ? present
            : RemovedServices.Find(access.State, request, task.Service.Value);
        if (service is null)
            return null;
        return new(new(service.Id, task.Id), query, service, service.Spec.TaskTemplate)
        {
            Archives =
            [
                found with
                {
                    Query = found.Query with { Service = service.Id, TaskPrefix = task.Id.Value, Lines = query },
                    Summary = found.Summary with { Gaps = [.. found.Summary.Gaps.Where(gap => query.Overlaps(gap.From, gap.To))] },
                },
            ],
        };
    }

    private Task RespondAsync(ApiRequest request, LogSelection selection)
    {
        request.Deployer?.NarrowTo(selection.Service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel));
        return new LogResponse(request, access.Manager, selection, sent, new(time, log)).WriteAsync();
    }
}

/// <summary>The logs that one request reads.</summary>
/// <param name="Spec">Says whether the tasks have a terminal.</param>
internal sealed record LogSelection(LogScope Scope, LogQuery Query, Service Service, TaskSpec Spec)
{
    /// <summary>The tasks with a record and a log. The archives leave out exactly these.</summary>
    internal IReadOnlyList<ServiceTask> Recorded { get; init; } = [];

    internal IReadOnlyList<NodeArchive> Archives { get; init; } = [];
}
