using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Membership;
using Orchestrator.Manager.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>
/// <c>GET /orch/usage/history?service=…&amp;route=…&amp;node=…&amp;since=…&amp;until=…</c>: the manager asks every node for its
/// part, and adds them up. The default period is the last day.
/// </summary>
internal sealed class UsageHistoryApi(NodeMembership membership, HistoryStore store, TimeProvider time)
{
    private const string NodeRoute = "/orch/usage/history/node";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    internal void Map(ApiRouter router)
    {
        router.Map("GET", NodeRoute, Permission.ReadCluster, async request => await request.ReplyAsync(await ReadAsync(Parse(request), request.Stop)));
        router.Map("GET", "/orch/usage/history", Permission.ReadStack, GatherAsync);
    }

    private static NodeQuery Parse(ApiRequest request)
    {
        var (from, step, count) = (request.Number("from"), request.Number("step"), request.Number("count"));
        var keys = request.Queries("key").Distinct(StringComparer.Ordinal).Select(text => new SeriesKey(text)).ToList();
        var isRange = from < uint.MaxValue && step is >= 60 and <= 86_400 && count is >= 1 and <= HistoryRange.MaxCount;
        return isRange && keys.Count <= HistorySubject.MaxKeys
            ? new(new(DateTimeOffset.FromUnixTimeSeconds((long)from), (int)step, (int)count), keys, request.Queries("marks"))
            : throw new ApiException(StatusCodes.Status400BadRequest, "the query parameters 'from', 'step', 'count' or 'key' are out of range");
    }

    private static string PathOf(NodeQuery query) => NodeRoute + QueryString.Create(
    [
        new KeyValuePair<string, string?>("from", query.Range.From.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)),
        new("step", query.Range.StepSeconds.ToString(CultureInfo.InvariantCulture)),
        new("count", query.Range.Count.ToString(CultureInfo.InvariantCulture)),
        .. query.Keys.Select(key => new KeyValuePair<string, string?>("key", key.Text)),
        .. query.MarkSubjects.Select(id => new KeyValuePair<string, string?>("marks", id)),
    ]).ToUriComponent();

    private static UsageHistory Missing(Node node, string reason) =>
        new() { Missing = [$"the history of node {NodeFaults.NameOf(node)} is missing: {reason}"] };

    private async Task GatherAsync(ApiRequest request)
    {
        if (membership.Manager is not { } manager || membership.Engines is not { } client)
            throw new ApiException(StatusCodes.Status503ServiceUnavailable, membership.UnavailableReason);
        var (state, now) = (manager.Cluster.Current, time.GetUtcNow());
        var until = request.Timestamp("until", now) ?? now;
        var since = request.Timestamp("since", now) ?? until.AddDays(-1);
        if (since >= until)
            throw new ApiException(StatusCodes.Status400BadRequest, "query parameter 'since': expected a time before 'until'");
        var subjects = HistorySubject.Read(request, state);
        var range = HistoryRange.Cover(since, until, now);
        List<string> ids = [.. subjects.SelectMany(subject => subject.Ids).Distinct(StringComparer.Ordinal)];
        List<Node> nodes = [.. state.Nodes.Values.Where(node => node.ManagerStatus is not null || HasSeries(node))];
        var parts = await new NodeFanOut(Timeout, time).AskAsync(nodes, AskAsync, Missing, request.Stop);

        // A worker has no marks, and could invent them.
        var stored = nodes.Zip(parts).Where(part => part.First.ManagerStatus is not null).SelectMany(part => part.Second.Marks);
        var versions = ids.SelectMany(id => VersionMarks.List(state, new(id)));
        var present = MarkPlan.ListProblems(manager.Problems.ListRecent(), now).Concat(versions);
        await request.ReplyAsync(new UsageHistory
        {
            From = range.From, StepSeconds = range.StepSeconds, Subjects = subjects.ConvertAll(Sum),
            Marks = MarkPlan.Merge(stored.Concat(present).Where(mark => ids.Contains(mark.SubjectId)), range),
            Missing = [.. nodes.Zip(parts).Where(part => HasSeries(part.First)).SelectMany(part => part.Second.Missing)],
        });

        bool HasSeries(Node node) => subjects.Exists(subject => subject.IsOn(node.Id));

        async Task<UsageHistory> AskAsync(Node node, CancellationToken stop)
        {
            var keys = subjects.Where(subject => subject.IsOn(node.Id)).SelectMany(subject => subject.Keys).Distinct();
            var query = new NodeQuery(range, [.. keys], node.ManagerStatus is null ? [] : ids);
            if (node.Id == manager.Self)
                return await ReadAsync(query, stop);
            return (await client.AskAsync(state, node.Id, HttpMethod.Get, PathOf(query), body: null, stop)).Read<UsageHistory>();
        }

        SubjectHistory Sum(HistorySubject subject) => new(subject.Kind, subject.Name, HistorySumPlan.Sum(
            nodes.Zip(parts).Where(part => subject.IsOn(part.First.Id)).SelectMany(part => part.Second.Subjects)
                .Where(series => subject.Keys.Contains(new(series.Name))),
            range.Count));
    }

    private Task<UsageHistory> ReadAsync(NodeQuery query, CancellationToken stop) => Task.Run(
        () => new UsageHistory
        {
            Subjects = query.Keys.Count == 0 ? [] : store.Read(query.Keys, query.Range, stop),
            Marks = query.MarkSubjects.Count == 0 ? [] : store.ReadMarks(query.MarkSubjects, query.Range, stop),
        },
        stop);

    private sealed record NodeQuery(HistoryRange Range, IReadOnlyList<SeriesKey> Keys, IReadOnlyList<string> MarkSubjects);
}
