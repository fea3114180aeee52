namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// After https://developers.cloudflare.com/api/resources/dns: an identical record is refused, a proxied one has the TTL 1, and a name
/// outside of the zone gets the zone's name appended. A global key may not list the zones here. Zones are named in Unicode and records in
/// Punycode, as in the responses of https://github.com/cloudflare/cloudflare-go/pull/690.
/// </summary>
internal sealed class FakeCloudflare(FakeZone zone) : FakeApi(zone)
{
    internal const string ZoneId = $"id-{FakeZone.Name}";

    internal override string Login => $"LEXICON_CLOUDFLARE_AUTH_TOKEN={Token}";

    protected override bool IsAuthorized(FakeCall call) =>
        base.IsAuthorized(call) || (call.Header("X-Auth-Key") == Token && call.Header("X-Auth-Email") is not null && call.Path.Length > 1);

    protected override HttpResponseMessage Refuse(int status, string message) =>
        Reply(status, new { success = false, errors = new[] { new { code = 10_000, message } } });

    protected override HttpResponseMessage Respond(FakeCall call) => (call.Method, call.Path) switch
    {
        ("GET", ["zones"]) => List(call, Zones.Select(ShowZone)),
        ("GET", ["zones", ZoneId]) => Ok(ShowZone(FakeZone.Name)),
        ("GET", ["zones", ZoneId, "dns_records"]) =>
            List(call, Zone.Records.Where(record => record.Name == call.Query["name.exact"]).Select(Show)),
        ("POST", ["zones", ZoneId, "dns_records"]) => Write(call, null),
        (_, ["zones", ZoneId, "dns_records", var id]) when Zone.Records.FirstOrDefault(one => $"r{one.Id}" == id) is { } old =>
            call.Method == "DELETE" ? Delete(old) : Write(call, old),
        _ => Refuse(404, "Record does not exist."),
    };

    private static HttpResponseMessage Ok(object result) => Reply(200, new { success = true, result });

    private static object ShowZone(string name) => new { id = $"id-{name}", name = name == FakeZone.Name ? FakeZone.UnicodeName : name };

    private static object Show(FakeRecord one) =>
        new { id = $"r{one.Id}", name = one.Name, type = one.Type, content = one.Value, ttl = one.Ttl, proxied = one.IsProxied };

    private static HttpResponseMessage List(FakeCall call, IEnumerable<object> items)
    {
        var (result, page, last) = Paginate(call, items);
        return Reply(200, new { success = true, result, result_info = new { page, total_pages = last } });
    }

    private HttpResponseMessage Delete(FakeRecord old)
    {
        Zone.Remove(old.Equals);
        return Ok(new { id = $"r{old.Id}" });
    }

    private HttpResponseMessage Write(FakeCall call, FakeRecord? old)
    {
        var (json, name) = (call.Json, (string)call.Json["name"]!);
        var record = new FakeRecord(
            name.EndsWith(FakeZone.Name, StringComparison.Ordinal) ? name : Absolute(name), (string)json["type"]!, (string)json["content"]!,
            (int)json["ttl"]!, (bool?)json["proxied"] ?? false);
        if (record is { Ttl: not (1 or >= 60) } or { IsProxied: true, Ttl: not 1 })
            return Refuse(400, "Invalid TTL.");
        if (Zone.Find(record.Name, record.Type).Exists(other => other != old && other.Value == record.Value))
            return Refuse(400, "An identical record already exists.");
        if (old is null)
            Zone.Add(record);
        else
            Zone.Replace(old, record with { Id = old.Id });
        return Ok(Show(record));
    }
}
