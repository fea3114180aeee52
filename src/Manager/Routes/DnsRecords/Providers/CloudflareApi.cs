using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>https://developers.cloudflare.com/api/resources/dns. Names are absolute, and each record has its own TTL.</summary>
/// <param name="email">Set for a global API key.</param>
/// <param name="zoneId">Set for a token that may not list the zones.</param>
internal sealed class CloudflareApi(ApiTransport transport, string token, string? email, string? zoneId) : IRecordApi
{
    private const string Endpoint = "https://api.cloudflare.com/client/v4";

    /// <summary>The only TTL of a proxied record.</summary>
    private const int AutomaticTtl = 1;

    internal static CloudflareApi? Open(ApiTransport transport, ProviderLogin login) => login.FindOption("AUTH_TOKEN") is { } token
        ? new(transport, token, login.FindOption("AUTH_USERNAME"), login.FindOption("ZONE_ID"))
        : null;

    /// <summary>The name of a given zone is compared too, because Cloudflare appends it to a name of another zone.</summary>
    public async Task<string?> FindZoneAsync(string zone, CancellationToken stop)
    {
        var zones = zoneId is null
            ? await ListAsync("/zones?per_page=50", stop)
            : [(await SendAsync(HttpMethod.Get, $"/zones/{Uri.EscapeDataString(zoneId)}", null, stop)).Find("result")];
        return zones.Find(one => HasName(one, zone)).FindText("id");
    }

    public async Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop) =>
    [
        .. (await ListAsync($"{PathOf(name)}?name.exact={Uri.EscapeDataString(name.Name)}&per_page=100", stop))
            .Where(item => HasName(item, name.Name))
            .Select(Read).OfType<ApiRecord>(),
    ];

    public async Task WriteAsync(ApiName name, RecordSetPlan plan, CancellationToken stop)
    {
        foreach (var call in plan.ListCalls())
        {
            var one = call.Record;
            var ttl = one.IsProxied ? AutomaticTtl : one.Ttl;
            var body = call.Method == HttpMethod.Delete ? null : new JsonObject
            {
                ["type"] = one.Record.TypeName, ["name"] = name.Name, ["content"] = one.Text, ["ttl"] = ttl, ["proxied"] = one.IsProxied,
            };
            await SendAsync(call.Method, PathOf(name) + call.Suffix, body, stop);
        }
    }

    /// <summary>Cloudflare lists an international zone in Unicode, and its records in Punycode. Either is accepted for both.</summary>
    private static bool HasName(JsonNode? item, string name)
    {
        var listed = item.FindText("name") ?? "";
        try
        {
            return name.Equals(Ascii.IsValid(listed) ? listed : new IdnMapping().GetAscii(listed), StringComparison.OrdinalIgnoreCase);
        }
        catch (ArgumentException)
        {
            return false; // a name without a form in Punycode is not the name of a route
        }
    }

    private static string PathOf(ApiName name) => $"/zones/{Uri.EscapeDataString(name.ZoneId)}/dns_records";

    private static ApiRecord? Read(JsonNode? item) =>
        ApiRecord.Read(item.FindText("type"), item.FindText("content"), item.FindNumber("ttl")) is { } record
            ? record with { Id = item.FindText("id"), IsProxied = item.FindText("proxied") == "true" }
            : null;

    private Task<List<JsonNode?>> ListAsync(string query, CancellationToken stop) => transport.ListAsync(
        "result", number => SendAsync(HttpMethod.Get, $"{query}&page={number}", null, stop),
        (page, number) => number < page.Find("result_info").FindNumber("total_pages"));

    private async Task<JsonNode?> SendAsync(HttpMethod method, string path, JsonObject? body, CancellationToken stop)
    {
        using var request = transport.CreateRequest(method, Endpoint, path);
        if (email is not null)
            request.Headers.TryAddWithoutValidation("X-Auth-Email", email);
        request.Headers.TryAddWithoutValidation(email is null ? "Authorization" : "X-Auth-Key", email is null ? $"Bearer {token}" : token);
        return await transport.SendJsonAsync(request, body, absent: null, stop);
    }
}
