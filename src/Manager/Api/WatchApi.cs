using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/watch?services=FILTERS&amp;tasks=FILTERS&amp;nodes=FILTERS</c>: the objects that match, and then every change to them, in
/// one response of JSON lines. Each parameter takes the filters of the list call of the same name, and <c>{}</c> for all; a kind without a
/// parameter is not watched. With <c>brief=1</c>, tasks come without their specs and networks. With <c>conditions=1</c>, only nodes that
/// have a condition match.
/// </summary>
internal sealed class WatchApi(ClusterAccess access, TimeProvider time)
{
    /// <summary>A line with more objects is sent while it is written.</summary>
    private const int MaxBufferedObjects = 256;

    /// <summary>The minimum time between two lines of a response. Changes that come faster are sent together.</summary>
    private static readonly TimeSpan MinSendInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The interval at which a watch checks that this node is still a manager: demotion stops its changes.</summary>
    private static readonly TimeSpan RolePollInterval = TimeSpan.FromSeconds(2);

    internal void Map(ClusterRoutes router) => router.Map("GET", "/orch/watch", Permission.ReadStack, WatchAsync);

    internal static async Task WriteAsync(ChunkedJson json, WatchedChanges line)
    {
        json.Writer.WriteStartObject();
        json.Writer.WriteNumber(nameof(line.Index), line.Index);
        await json.WriteArrayAsync(nameof(line.Services), line.Services);
        await json.WriteArrayAsync(nameof(line.Tasks), line.Tasks);
        await json.WriteArrayAsync(nameof(line.Nodes), line.Nodes);
        await json.WriteArrayAsync(nameof(line.Gone), line.Gone);
        json.Writer.WriteEndObject();
    }

    private async Task WatchAsync(ApiRequest request)
    {
        var manager = access.Manager;
        var filters = new WatchFilters(
            Filters(request, "services", ServiceApi.KnownFilters), Filters(request, "tasks", TaskFilter.Known), Filters(
                request, "nodes", NodeApi.KnownFilters), request.Flag("brief")) { NeedsConditions = request.Flag("conditions") };
        if (filters is { Services: null, Tasks: null, Nodes: null })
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
        var next = Task.CompletedTask;
        while (access.Runs(manager))
        {
            if (next.IsCompleted)
                next = changes.NextAsync(stop); // begins before the state is read, so no change falls between the two
            var visible = ClusterAccess.Restrict(manager.Cluster.Current, request);
            var state = new WatchedState(visible, filters, manager.Self, manager.Managers.View);
            var update = known is null ? WatchPlan.First(state) : WatchPlan.Between(known, state);
            lines ??= await request.LinesAsync();
            if (update is not null)
            {
                var isLong = update.Services.Count + update.Tasks.Count + update.Nodes.Count > MaxBufferedObjects;
                await (isLong ? lines.StreamAsync(json => WriteAsync(json, update), stop) : lines.WriteAsync(update, stop));
            }

            known = state;
            await Task.Delay(MinSendInterval, time, stop);
            await Task.WhenAny(next, Task.Delay(RolePollInterval, time, stop));
        }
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

    private static ApiFilters? Filters(ApiRequest request, string kind, string[] known) =>
        request.Query(kind) is { } text ? ApiFilters.Parse(text, known) : null;
}
