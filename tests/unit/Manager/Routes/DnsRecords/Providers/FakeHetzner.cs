namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// After https://docs.hetzner.cloud/reference/cloud: the bare domain is <c>@</c>, an addition needs its set's TTL, only an addition creates
/// a set, and TXT values are quoted. As in the responses that https://github.com/dns-lexicon/dns-lexicon has recorded, an action's id is
/// above 32 bits, the action still runs when its request ends, and a zone accepts changes while an action runs.
/// </summary>
internal sealed class FakeHetzner(FakeZone zone) : FakeApi(zone)
{
    private const long ActionId = 500_000_000_000_007;

    private TaskCompletionSource? held;
    private int missingActions;

    internal override string Login => $"LEXICON_HETZNER_AUTH_TOKEN={Token}";

    /// <summary>No further action ends before this many have started.</summary>
    internal void HoldActions(int count) => (held, missingActions) = (new(TaskCreationOptions.RunContinuationsAsynchronously), count);

    protected override Task WaitAsync(FakeCall call) =>
        held is not null && call.Path is ["zones", "actions", _] ? held.Task.WaitAsync(TestTimeout.Default) : Task.CompletedTask;

    protected override HttpResponseMessage Refuse(int status, string message) =>
        Reply(status, new { error = new { code = "no", message } });

    protected override HttpResponseMessage Respond(FakeCall call) => (call.Method, call.Path) switch
    {
        ("GET", ["zones", FakeZone.Name]) => Reply(200, new { zone = new { id = 4, name = FakeZone.Name } }),
        ("GET", ["zones", FakeZone.Name, "rrsets"]) => List(call),
        ("GET", ["zones", "actions", "500000000000007"]) => Reply(200, new { action = new { id = ActionId, status = "success" } }),
        ("POST", ["zones", FakeZone.Name, "rrsets", not "" and var name, var type, "actions", var action]) =>
            Run(call, Absolute(name), type, action),
        _ => Refuse(404, "not found"),
    };

    private HttpResponseMessage List(FakeCall call)
    {
        var sets = Zone.Records.Where(record => Relative(record.Name) == call.Query["name"]).GroupBy(one => one.Type).Select(set => new
        {
            name = call.Query["name"], type = set.Key, ttl = set.First().Ttl, records = set.Select(one => new { value = one.Value }),
        });
        var (rrsets, page, last) = Paginate(call, sets);
        return Reply(200, new { rrsets, meta = new { pagination = new { page, next_page = page < last ? page + 1 : (int?)null } } });
    }

    private HttpResponseMessage Run(FakeCall call, string name, string type, string action)
    {
        var (set, ttl) = (Zone.Find(name, type), (int?)call.Json["ttl"]);
        var values = call.Json["records"]?.AsArray().Select(record => (string)record!["value"]!).ToList();
        if (set.Count == 0 && action != "add_records")
            return Refuse(404, "RRSet not found");
        var hasOtherTtl = action == "add_records" && set.Count > 0 && ttl is not null && ttl != set[0].Ttl;
        if (hasOtherTtl || ttl < 60 || values is [] || (type == "TXT" && values?.Exists(value => value[0] != '"') == true))
            return Refuse(422, "invalid input");
        var old = set.Select(record => record.Value);
        var next = action switch
        {
            "add_records" => old.Union(values!),
            "remove_records" => old.Except(values!),
            "set_records" => values!,
            "change_ttl" => old,
            _ => throw new ArgumentException(action),
        };
        Zone.Remove(set.Contains);
        Zone.Add(next.Select(value => new FakeRecord(name, type, value, ttl ?? set[0].Ttl)));
        if (--missingActions == 0)
            held?.SetResult();
        return Reply(201, new { action = new { id = ActionId, status = "running" } });
    }
}
