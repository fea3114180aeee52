using System.Globalization;
using Orchestrator.Manager.Routes.State.Certificates;
using static Orchestrator.Manager.Routes.DnsRecords.Providers.Route53Xml;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>https://docs.aws.amazon.com/Route53/latest/APIReference. Lists begin at a name, and one batch changes its sets.</summary>
internal sealed class Route53Api(ApiTransport transport, AwsKey key, ProviderLogin login, TimeProvider time) : IRecordApi
{
    private const string Endpoint = "https://route53.amazonaws.com", Version = "2013-04-01";

    /// <summary>Null without a key in the secret: lexicon then finds the host's own.</summary>
    internal static Route53Api? Open(ApiTransport transport, ProviderLogin login, TimeProvider time) =>
        (login.FindOption("AUTH_ACCESS_KEY") ?? login.FindOption("AUTH_USERNAME")) is { } id
        && (login.FindOption("AUTH_ACCESS_SECRET") ?? login.FindOption("AUTH_TOKEN")) is { } secret
            ? new(transport, new(id, secret), login, time)
            : null;

    /// <summary>If a public and a private zone have the name, and the secret does not choose, it takes the public one.</summary>
    public async Task<string?> FindZoneAsync(string zone, CancellationToken stop)
    {
        var path = login.FindOption("ZONE_ID") is { } id ? $"hostedzone/{ShortId(id)}" : $"hostedzonesbyname?dnsname={zone}.";
        var named = List(await SendAsync(HttpMethod.Get, path, "", stop), "HostedZone")
            .Where(one => FindText(one, "Name") == $"{zone}.").ToList();
        var isPrivate = login.IsPrivateZone == true ? "true" : "false";
        var chosen = named.Find(one => FindText(one, "PrivateZone") == isPrivate)
            ?? (login.IsPrivateZone is null || login.FindOption("ZONE_ID") is not null ? named.FirstOrDefault() : null);
        return chosen is null ? null : ShortId(FindText(chosen, "Id") ?? "");
    }

    public async Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop)
    {
        var (records, own, next) = (new List<ApiRecord>(), Encode(name), "");
        for (var pages = 0; pages < ApiTransport.MaxPages; pages++)
        {
            var query = $"maxitems=20&name={Uri.EscapeDataString(own)}{next}";
            var page = await SendAsync(HttpMethod.Get, $"hostedzone/{name.ZoneId}/rrset?{query}", "", stop);
            var isTruncated = FindText(page, "IsTruncated") ?? throw transport.Fail("has sent a response without a list of records");
            records.AddRange(List(page, "ResourceRecordSet").Where(set => FindText(set, "Name") == own).SelectMany(set => Read(name, set)));
            if (isTruncated != "true" || FindText(page, "NextRecordName") != own)
                return records;
            next = $"&type={Uri.EscapeDataString(FindText(page, "NextRecordType") ?? "")}";
        }

        throw transport.Fail($"has more than {ApiTransport.MaxPages} pages of records for {name.Name}");
    }

    /// <summary>A deletion has to repeat the set's TTL and values.</summary>
    public Task WriteAsync(ApiName name, RecordSetPlan plan, CancellationToken stop)
    {
        var changes = plan.ListSets()
            .Select(set => set.Wanted.Count > 0 ? Write("UPSERT", name, set.Wanted) : Write("DELETE", name, set.Found));
        return SendAsync(
            HttpMethod.Post, $"hostedzone/{name.ZoneId}/rrset/",
            $"<ChangeResourceRecordSetsRequest xmlns=\"https://route53.amazonaws.com/doc/{Version}/\"><ChangeBatch>"
            + $"<Changes>{string.Concat(changes)}</Changes></ChangeBatch></ChangeResourceRecordSetsRequest>",
            stop);
    }

    private static string ShortId(string id) => Uri.EscapeDataString(id.Split('/')[^1]);

    /// <summary>Route 53 lists the asterisk by its octal code.</summary>
    private static string Encode(ApiName name) => name.Name.Replace("*", @"\052", StringComparison.Ordinal) + ".";

    private static string Write(string action, ApiName name, List<ApiRecord> set) => string.Create(
        CultureInfo.InvariantCulture,
        $"<Change><Action>{action}</Action><ResourceRecordSet><Name>{name.Name}.</Name><Type>{set[0].Record.TypeName}</Type>"
        + $"<TTL>{set[0].Ttl}</TTL><ResourceRecords>"
        + $"{string.Concat(set.Select(one => $"<ResourceRecord><Value>{Escape(one.Quoted)}</Value></ResourceRecord>"))}"
        + $"</ResourceRecords></ResourceRecordSet></Change>");

    private IEnumerable<ApiRecord> Read(ApiName name, string set)
    {
        var type = FindText(set, "Type");
        if (type is "A" or "AAAA" && FindText(set, "SetIdentifier") is not null)
            throw transport.Fail($"has a routing policy for {name.Name}, and orch changes only simple records");
        if (type is "A" or "AAAA" && FindText(set, "DNSName") is { } target)
            return [ApiRecord.Read("CNAME", target, 0)!];
        var ttl = int.TryParse(FindText(set, "TTL"), CultureInfo.InvariantCulture, out var seconds) ? seconds : 0;
        return List(set, "ResourceRecord").Select(one => ApiRecord.Read(type, FindText(one, "Value"), ttl)).OfType<ApiRecord>();
    }

    private async Task<string> SendAsync(HttpMethod method, string path, string body, CancellationToken stop)
    {
        using var request = transport.CreateRequest(method, Endpoint, $"/{Version}/{path}");
        if (body.Length > 0)
            request.Content = new StringContent(body) { Headers = { ContentType = new("application/xml") } };
        key.Sign(request, body, time.GetUtcNow());
        return (await transport.SendAsync(request, error => FindText(error, "Message"), absent: null, stop))!;
    }
}
