using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>https://github.com/digitalocean/openapi. A record's name is relative, but the filter takes an absolute one.</summary>
internal sealed class DigitalOceanApi(ApiTransport transport, string token) : IRecordApi
{
    private const string Endpoint = "https://api.digitalocean.com/v2";

    internal static DigitalOceanApi? Open(ApiTransport transport, ProviderLogin login) =>
        login.FindOption("AUTH_TOKEN") is { } token ? new(transport, token) : null;

    public async Task<string?> FindZoneAsync(string zone, CancellationToken stop) =>
        (await SendAsync(HttpMethod.Get, $"/domains/{zone}", null, HttpStatusCode.NotFound, stop)).Find("domain").FindText("name");

    public async Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop)
    {
        var query = $"/domains/{name.Zone}/records?name={Uri.EscapeDataString(name.Name)}&per_page=200";
        var items = await transport.ListAsync(
            "domain_records", number => SendAsync(HttpMethod.Get, $"{query}&page={number}", null, null, stop),
            (page, _) => page.Find("links").Find("pages").FindText("next") is not null);
        return
        [
            .. items.Where(item => string.Equals(item.FindText("name"), name.Relative, StringComparison.OrdinalIgnoreCase))
                .Select(item => Read(item, name.Zone)).OfType<ApiRecord>(),
        ];
    }

    public async Task WriteAsync(ApiName name, RecordSetPlan plan, CancellationToken stop)
    {
        foreach (var call in plan.ListCalls())
        {
            var one = call.Record;
            var body = call.Method == HttpMethod.Delete ? null
                : new JsonObject { ["type"] = one.Record.TypeName, ["name"] = name.Relative, ["data"] = one.Text, ["ttl"] = one.Ttl };
            await SendAsync(call.Method, $"/domains/{name.Zone}/records{call.Suffix}", body, null, stop);
        }
    }

    private static ApiRecord? Read(JsonNode? item, string zone)
    {
        var data = item.FindText("data");
        if (data == "@" && item.FindText("type") == "CNAME")
            data = zone;
        return ApiRecord.Read(item.FindText("type"), data, item.FindNumber("ttl")) is { } record
            ? record with { Id = item.FindText("id") }
            : null;
    }

    private async Task<JsonNode?> SendAsync(
        HttpMethod method, string path, JsonObject? body, HttpStatusCode? absent, CancellationToken stop)
    {
        using var request = transport.CreateRequest(method, Endpoint, path);
        request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        return await transport.SendJsonAsync(request, body, absent, stop);
    }
}
