namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// After https://github.com/digitalocean/openapi: names are relative, the bare domain is <c>@</c>, the filter takes an absolute name, and
/// ids are numbers. A repeated record is stored twice.
/// </summary>
internal sealed class FakeDigitalOcean(FakeZone zone) : FakeApi(zone)
{
    internal override string Login => $"LEXICON_DIGITALOCEAN_AUTH_TOKEN={Token}";

    protected override HttpResponseMessage Refuse(int status, string message) => Reply(status, new { id = "error", message });

    protected override HttpResponseMessage Respond(FakeCall call) => (call.Method, call.Path) switch
    {
        ("GET", ["domains", FakeZone.Name]) => Reply(200, new { domain = new { name = FakeZone.Name } }),
        ("GET", ["domains", FakeZone.Name, "records"]) => List(call),
        ("POST", ["domains", FakeZone.Name, "records"]) => Write(call, null),
        (_, ["domains", FakeZone.Name, "records", var id]) when Zone.Records.FirstOrDefault(one => one.Id == Number(id)) is { } old =>
            call.Method == "DELETE" ? Delete(old) : Write(call, old),
        _ => Refuse(404, "The resource you were accessing could not be found."),
    };

    private static object Show(FakeRecord one) =>
        new { id = one.Id, name = Relative(one.Name), type = one.Type, data = one.Value, ttl = one.Ttl };

    private HttpResponseMessage List(FakeCall call)
    {
        var (items, page, last) = Paginate(call, Zone.Records.Where(record => record.Name == call.Query["name"]).Select(Show));
        object links = page < last ? new { pages = new { next = $"https://provider.invalid/records?page={page + 1}" } } : new { };
        return Reply(200, new { domain_records = items, links });
    }

    private HttpResponseMessage Delete(FakeRecord old)
    {
        Zone.Remove(old.Equals);
        return Reply(204, "");
    }

    private HttpResponseMessage Write(FakeCall call, FakeRecord? old)
    {
        var json = call.Json;
        var record = new FakeRecord(Absolute((string)json["name"]!), (string)json["type"]!, (string)json["data"]!, (int)json["ttl"]!);
        if (old is null)
            Zone.Add(record);
        else
            Zone.Replace(old, record with { Id = old.Id });
        return Reply(old is null ? 201 : 200, new { domain_record = Show(record) });
    }
}
