using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.Api;

/// <summary>
/// <c>GET /orch/audit</c>: the changes and calls of clients, in the form of <c>GET /events</c> and with its parameters.
/// </summary>
internal sealed class AuditApi(ClusterAccess access)
{
    internal void Map(ApiRouter router) => router.Map("GET", "/orch/audit", Permission.ReadCluster, ListAsync);

    private async Task ListAsync(ApiRequest request)
    {
        var now = access.Now;
        var (since, until) = (request.Timestamp("since", now), request.Timestamp("until", now));
        if (since > until)
            throw new ApiException(400, $"since ({since:O}) cannot be after until ({until:O})");
        var filter = new EventFilter(request.Filters(EventFilter.Known));
        await access.FreshAsync(request.Stop);
        var trail = access.State.Audit.Records;
        var lines = await request.LinesAsync();
        foreach (var message in trail.Where(r => !(r.At < since) && !(r.At > until)).Select(Message).Where(filter.Matches))
            await lines.WriteAsync(message, request.Stop);
    }

    private static EventMessage Message(AuditRecord record)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["by"] = record.By, ["name"] = record.Name, ["version"] = record.Index.ToString(CultureInfo.InvariantCulture),
        };
        if (record.ClientAddress is { } address)
            attributes["address"] = address;
        if (record.Keys is { } keys)
            attributes["keys"] = keys;
        return new()
        {
            Type = record.Type,
            Action = record.Action,
            Scope = "swarm",
            Time = record.At.ToUnixTimeSeconds(),
            TimeNano = ApiTimes.UnixNanoseconds(record.At),
            Actor = new() { Id = record.Id, Attributes = attributes },
        };
    }
}
