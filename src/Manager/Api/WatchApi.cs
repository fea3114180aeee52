using System.Globalization;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/watch?services=FILTERS&amp;tasks=FILTERS&amp;nodes=FILTERS</c>: the objects that match, and then every change to them, in
/// one response of JSON lines. Each parameter takes the filters of the list call of the same name, and <c>{}</c> for all; a kind without a
/// parameter is not watched. With <c>brief=1</c>, tasks come without their specs and networks. With <c>conditions=1</c>, only nodes that
/// have a condition match. <c>problems=1</c> adds all problems. <c>change=update|rollback|scale</c> adds the verdicts on a change that the
/// client has just made; <c>since</c> and <c>monitor</c> are those of its <see cref="ChangeScope"/>. <c>deploys=STACK</c> adds that
/// stack's deploys.
/// </summary>
internal sealed class WatchApi(ClusterAccess access, TimeProvider time)
{
    /// <summary>A line with more objects is sent while it is written.</summary>
    private const int MaxBufferedObjects = 256;

    /// <summary>The minimum time between two lines of a response. Changes that come faster are sent together.</summary>
    private static readonly TimeSpan MinSendInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The interval at which a watch checks that this node is still a manager: demotion stops its changes.</summary>
    private static readonly TimeSpan RolePollInterval = TimeSpan.FromSeconds(2);

    /// <summary>The interval at which problems and verdicts are found again, because they also change with time alone.</summary>
    private static readonly TimeSpan ProblemInterval = TimeSpan.FromMilliseconds(500);

    internal void Map(ClusterRoutes router) => router.Map("GET", "/orch/watch", Permission.ReadStack, WatchAsync);

    internal static async Task WriteAsync(ChunkedJson json, WatchedChanges line)
    {
        json.Writer.WriteStartObject();
        json.Writer.WriteNumber(nameof(line.Index), line.Index);
        await json.WriteArrayAsync(nameof(line.Services), line.Services);
        await json.WriteArrayAsync(nameof(line.Tasks), line.Tasks);
        await json.WriteArrayAsync(nameof(line.Nodes), line.Nodes);
        if (line.Problems is { } problems)
            await json.WriteArrayAsync(nameof(line.Problems), problems);
        if (line.Deploys is { } deploys)
            await json.WriteArrayAsync(nameof(line.Deploys), deploys);
        await json.WriteArrayAsync(nameof(line.Gone), line.Gone);
        json.Writer.WriteEndObject();
    }

    internal static TimeSpan? ReadDuration(ApiRequest request, string name) => request.Query(name) is not { } text ? null
        : GoDuration.Parse(text) is { Ticks: >= 0, Days: < 366 } period ? period
        : throw new ApiException(400, $"the query parameter '{name}' must be a duration such as 30s, of at most a year");

    private async Task WatchAsync(ApiRequest request)
    {
        var manager = access.Manager;
        var filters = new WatchFilters(
            Filters(request, "services", ServiceApi.KnownFilters), Filters(request, "tasks", TaskFilter.Known), Filters(
                request, "nodes", NodeApi.KnownFilters), request.Flag("brief"))
        {
            NeedsConditions = request.Flag("conditions"), WithProblems = request.Flag("problems"), Change = ReadChange(request),
            DeploysOf = request.Query("deploys"),
        };
        if (filters.DeploysOf is { } stack)
            request.Deployer?.DemandStack(stack);
        if (filters is { Services: null, Tasks: null, Nodes: null, WithProblems: false })
            throw new ApiException(400, "name what to watch: at least one of the query parameters 'services', 'tasks' and 'nodes' is required, each with filters or {}");

        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(request.Stop);
        var changes = new AsyncSignal();
        var following = FollowAsync(manager.Cluster, changes, leaving.Token);
        try
        {
            await SendAsync(request, manager, filters, changes, leaving.Token);
        }
        finally
        {
            await leaving.CancelAsync();
            await following;
        }
    }

    private async Task SendAsync(
        ApiRequest request, RunningManager manager, WatchFilters filters, AsyncSignal changes, CancellationToken stop)
    {
        JsonLines? lines = null;
        WatchedState? known = null;
        List<ClusterProblem>? sent = null;
        string? sentDeploys = null;
        var next = Task.CompletedTask;
        while (access.Runs(manager))
        {
            if (next.IsCompleted)
                next = changes.NextAsync(stop); // begins before the state is read, so no change falls between the two
            var current = manager.Cluster.Current;
            var visible = ClusterAccess.Restrict(current, request);
            var state = Observe(request, manager, filters, visible);
            var update = known is null ? WatchPlan.First(state) : WatchPlan.Between(known, state);
            if (request.Deployer is not null && update is { Nodes.Count: > 0 })
                update = update with { Nodes = [.. update.Nodes.Select(Confidential.Redact)] };
            var found = filters.WithProblems ? manager.Problems.Report(sent is null ? default : ProblemInterval).Problems : null;
            if (found is not null && ProblemApi.Visible(found, request) is var shown && sent?.SequenceEqual(shown) != true)
            {
                update = (update ?? new() { Index = visible.Index }) with { Problems = shown.ConvertAll(problem => problem.Rendered()) };
                sent = shown;
            }

            var deploys = filters.DeploysOf is { } stack ? DeployApi.List(current, stack, request.IsRedacted) : null;
            if (deploys is not null && ModelJson.Digest(deploys) is var digest && digest != sentDeploys)
            {
                update = (update ?? new() { Index = visible.Index }) with { Deploys = deploys };
                sentDeploys = digest;
            }

            lines ??= await request.LinesAsync();
            if (update is not null)
            {
                var isLong = update.Services.Count + update.Tasks.Count + update.Nodes.Count > MaxBufferedObjects;
                await (isLong ? lines.StreamAsync(json => WriteAsync(json, update), stop) : lines.WriteAsync(update, stop));
            }

            known = state;
            var progressing = state.Verdicts.Values.Count(verdict => verdict?.State == VerdictState.Progressing);
            await Task.Delay(VerdictPace.Interval(MinSendInterval, progressing), time, stop);
            await Task.WhenAny(
                next, Task.Delay(filters is { WithProblems: false, Change: null } ? RolePollInterval : ProblemInterval, time, stop));
        }
    }

    private static WatchedState Observe(ApiRequest request, RunningManager manager, WatchFilters filters, ClusterState visible)
    {
        var verdicts = filters is { Change: { } change, Services: { } wanted }
            ? manager.Problems.Judge(ServiceApi.Filter(visible, wanted).Select(service => service.Id), change)
            : [];
        return new(visible, filters, manager.Self, manager.Managers.View)
        {
            Verdicts = verdicts.ToDictionary(entry => entry.Key, entry => ProblemApi.Shown(entry.Value, request)),
        };
    }

    private static async Task FollowAsync(ICluster cluster, AsyncSignal changes, CancellationToken stop)
    {
        try
        {
            await foreach (var _ in cluster.WatchAsync(stop))
                changes.NotifyAll();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The client has gone.
        }
    }

    private ChangeScope? ReadChange(ApiRequest request)
    {
        if (request.Query("change") is not { } kind)
            return null;
        if (kind is not ("update" or "rollback" or "scale"))
            throw new ApiException(400, "the query parameter 'change' must be 'update', 'rollback' or 'scale'");
        ulong? since = request.Query("since") is not { } text ? null
            : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index
            : throw new ApiException(400, "the query parameter 'since' must be the index of a version");
        return new(since, access.Now)
        {
            IsRollback = kind == "rollback", IsScaling = kind == "scale", Monitor = ReadDuration(request, "monitor"),
        };
    }

    private static ApiFilters? Filters(ApiRequest request, string kind, string[] known) =>
        request.Query(kind) is { } text ? ApiFilters.Parse(text, known) : null;
}
