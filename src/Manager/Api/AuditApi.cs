using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/audit</c>: the changes and calls of clients, in the form of <c>GET /events</c> and with its parameters. It
/// also has the filters <c>user</c> and <c>stack</c>, and goes on only with <c>follow</c>.
/// </summary>
internal sealed class AuditApi(ClusterAccess access)
{
    /// <summary>A record of a call changes no watched object, so no watch announces it.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    internal void Map(ApiRouter router) => router.Map("GET", "/orch/audit", Permission.ReadCluster, ListAsync);

    /// <summary>A group's user finds the records of all its members, and a person's address only that person's.</summary>
    private static bool IsBy(ClusterState state, string client, string name)
    {
        var user = ClusterUser.FindName(client);
        var isOwnUser = client == ClusterUser.CallerPrefix + user && state.UserNamed(user!)?.User.Spec.Oidc == name;
        var isNamed = client.EndsWith($":{name}", StringComparison.Ordinal) || client.EndsWith($"/{name}", StringComparison.Ordinal);
        return client == name || user == name || isOwnUser || isNamed;
    }

    /// <summary>The images of a first deploy are built before their stack exists.</summary>
    private static bool IsOfStack(AuditRecord record, string stack) => record.Stack == stack
        || (record is { Type: "image", Stack: null } && record.Name.StartsWith($"{stack}_", StringComparison.Ordinal));

    private async Task ListAsync(ApiRequest request)
    {
        var now = access.Now;
        var (since, until) = (request.Timestamp("since", now), request.Timestamp("until", now));
        if (since > until)
            throw new ApiException(400, $"since ({since:O}) cannot be after until ({until:O})");
        var filters = request.Filters([.. EventFilter.Known, "user", "stack"]);
        var filter = new EventFilter(filters);
        await access.FreshAsync(request.Stop);
        var lines = await request.LinesAsync();
        var (sent, sentIndex) = (AuditTrail.Empty, 0UL);
        while (true)
        {
            var isLast = !request.Flag("follow") || access.Now >= until;
            var state = access.State;
            var records = ReferenceEquals(state.Audit, sent) ? [] : state.Audit.Records.Where(record => record.Index > sentIndex);
            foreach (var message in records.Where(Matches).Select(AuditEvents.Describe).Where(filter.Matches))
                await lines.WriteAsync(message, request.Stop);
            if (isLast)
                return;
            (sent, sentIndex) = (state.Audit, state.Index);
            await Task.Delay(PollInterval, access.Time, request.Stop);
        }

        bool Matches(AuditRecord record) => !(record.At < since) && !(record.At > until)
            && filters.Any("user", name => IsBy(access.State, record.By, name))
            && filters.Any("stack", name => IsOfStack(record, name));
    }
}
