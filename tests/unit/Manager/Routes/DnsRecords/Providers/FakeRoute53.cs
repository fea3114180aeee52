using System.Xml.Linq;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>
/// After https://docs.aws.amazon.com/Route53/latest/APIReference: lists begin at a name and go on beyond it, the asterisk is listed as
/// <c>\052</c>, a deletion has to match its set, and a batch is one transaction. A private zone has the same name, and comes first.
/// </summary>
internal sealed class FakeRoute53(FakeZone zone) : FakeApi(zone)
{
    private static readonly XNamespace Namespace = "https://route53.amazonaws.com/doc/2013-04-01/";

    internal override string Login => $"LEXICON_ROUTE53_AUTH_ACCESS_KEY=key\nLEXICON_ROUTE53_AUTH_ACCESS_SECRET={Token}";

    protected override bool IsAuthorized(FakeCall call) =>
        call.Header("Authorization")?.StartsWith("AWS4-HMAC-SHA256 Credential=key/", StringComparison.Ordinal) == true;

    protected override HttpResponseMessage Refuse(int status, string message) =>
        Reply(status, Tag("ErrorResponse", Tag("Error", Tag("Code", "Refused"), Tag("Message", message))).ToString());

    protected override HttpResponseMessage Respond(FakeCall call) => (call.Method, call.Path) switch
    {
        ("GET", ["2013-04-01", "hostedzonesbyname"]) => Ok(Tag(
            "HostedZones", HostedZone("PRIVATE", FakeZone.Name), HostedZone("Z1", FakeZone.Name), HostedZone("Z2", "z.com"))),
        ("GET", ["2013-04-01", "hostedzone", "Z1"]) => Ok(HostedZone("Z1", FakeZone.Name)),
        ("GET", ["2013-04-01", "hostedzone", "Z1", "rrset"]) => List(call),
        ("POST", ["2013-04-01", "hostedzone", "Z1", "rrset", ""]) => Change(XDocument.Parse(call.Body)),
        _ => Refuse(404, "No hosted zone found"),
    };

    private static XElement Tag(string name, params object?[] content) => new(Namespace + name, content);

    private static HttpResponseMessage Ok(params object?[] content) => Reply(200, Tag("Response", content).ToString());

    private static XElement HostedZone(string id, string name) =>
        Tag("HostedZone", Tag("Id", $"/hostedzone/{id}"), Tag("Name", $"{name}."), Tag("Config", Tag("PrivateZone", id == "PRIVATE")));

    private static string Escape(string name) => name.Replace("*", @"\052", StringComparison.Ordinal).TrimEnd('.') + ".";

    private static string SortKey(string name, string? type) => $"{string.Join('.', Escape(name).Split('.').Reverse())}. {type}";

    private HttpResponseMessage List(FakeCall call)
    {
        var start = SortKey(call.Query["name"]!, call.Query["type"]);
        var sets = Zone.Records.GroupBy(record => SortKey(record.Name, record.Type)).OrderBy(set => set.Key, StringComparer.Ordinal)
            .Where(set => string.CompareOrdinal(set.Key, start) >= 0).Select(set => set.ToList()).ToList();
        var page = sets.Take(PageSize).Select(set => Tag(
            "ResourceRecordSet", Tag("Name", Escape(set[0].Name)), Tag("Type", set[0].Type), Tag("TTL", set[0].Ttl),
            Tag("ResourceRecords", set.Select(record => Tag("ResourceRecord", Tag("Value", record.Value))))));
        XElement[] next = sets.ElementAtOrDefault(PageSize) is [var first, ..]
            ? [Tag("NextRecordName", Escape(first.Name)), Tag("NextRecordType", first.Type)]
            : [];
        return Ok(Tag("ResourceRecordSets", page), Tag("IsTruncated", next.Length > 0), next);
    }

    private HttpResponseMessage Change(XDocument batch)
    {
        var before = Zone.Records;
        foreach (var change in batch.Descendants(Namespace + "Change"))
        {
            var (name, type, ttl) = (Read("Name").TrimEnd('.').Replace(@"\052", "*", StringComparison.Ordinal), Read("Type"), Read("TTL"));
            var (set, values) = (Zone.Find(name, type), change.Descendants(Namespace + "Value").Select(value => value.Value).ToList());
            var isDeletion = Read("Action") == "DELETE";
            var matches = set.Select(record => record.Value).Order().SequenceEqual(values.Order())
                && set.TrueForAll(r => r.Ttl == Number(ttl));
            if (values.Count == 0 || values.Distinct().Count() < values.Count || (isDeletion && !matches)
                || (type == "TXT" && values.Exists(value => value[0] != '"')))
            {
                Zone.Records = before;
                return Refuse(400, "InvalidChangeBatch");
            }

            Zone.Remove(set.Contains);
            Zone.Add(isDeletion ? [] : values.Select(value => new FakeRecord(name, type, value, Number(ttl))));

            string Read(string element) => change.Descendants(Namespace + element).Single().Value;
        }

        return Ok(Tag("ChangeInfo", Tag("Id", "/change/C1"), Tag("Status", "PENDING")));
    }
}
