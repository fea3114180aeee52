using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>https://docs.hetzner.cloud/reference/cloud#zone-rrsets. A set has one TTL, and a change is an action.</summary>
internal sealed class HetznerApi(ApiTransport transport, string token, TimeProvider time) : IRecordApi
{
    private const string Endpoint = "https://api.hetzner.cloud/v1";

    /// <summary>A token of this length is one of the former DNS Console, which has another API.</summary>
    private const int ConsoleTokenLength = 32;

    /// <summary>About two minutes.</summary>
    private const int MaxPolls = 30;

    private static readonly Backoff Polls = new() { First = TimeSpan.FromMilliseconds(250), Max = TimeSpan.FromSeconds(5) };

    internal static HetznerApi? Open(ApiTransport transport, ProviderLogin login, TimeProvider time) =>
        login.FindOption("AUTH_TOKEN") is { Length: not ConsoleTokenLength } token ? new(transport, token, time) : null;

    internal static bool HasConsoleToken(ProviderLogin login) => login.FindOption("AUTH_TOKEN")?.Length == ConsoleTokenLength;

    public async Task<string?> FindZoneAsync(string zone, CancellationToken stop) =>
        (await SendAsync(HttpMethod.Get, $"/zones/{zone}", null, HttpStatusCode.NotFound, stop)).Find("zone").FindText("name");

    public async Task<List<ApiRecord>> ListAsync(ApiName name, CancellationToken stop)
    {
        var query = $"/zones/{name.Zone}/rrsets?name={Uri.EscapeDataString(name.Relative)}&per_page=50";
        var sets = await transport.ListAsync(
            "rrsets", number => SendAsync(HttpMethod.Get, $"{query}&page={number}", null, null, stop),
            (page, number) => number < page.Find("meta").Find("pagination").FindNumber("next_page"));
        return
        [
            .. sets.Where(set => set.FindText("name") == name.Relative)
                .SelectMany(set => (set.Find("records") as JsonArray ?? []).Select(one => Read(set, one.FindText("value"), name.Zone)))
                .OfType<ApiRecord>(),
        ];
    }

    /// <summary>An action takes seconds, so those of a name's sets run together. Only the end of its last records waits.</summary>
    public async Task WriteAsync(ApiName name, RecordSetPlan plan, CancellationToken stop)
    {
        var keepsRecord = plan.Wanted.Exists(one => plan.Found.Exists(old => old.Record == one.Record));
        foreach (var sets in plan.ListSets().GroupBy(set => set.Wanted.Count > 0 || keepsRecord))
            await Task.WhenAll(sets.Select(set => WriteSetAsync(name, set, stop)));
    }

    private static ApiRecord? Read(JsonNode? set, string? value, string zone)
    {
        if (set.FindText("type") == "CNAME" && value is not [.., '.'])
            value = value == "@" ? zone : $"{value}.{zone}";
        return ApiRecord.Read(set.FindText("type"), value, set.FindNumber("ttl"));
    }

    private static JsonArray Write(List<ApiRecord> records) =>
        [.. records.Select(JsonNode (one) => new JsonObject { ["value"] = one.Quoted })];

    /// <summary>An addition creates a set, and the removal of its last records deletes it. Only an existing set can be replaced.</summary>
    private async Task WriteSetAsync(ApiName name, RecordSetPlan set, CancellationToken stop)
    {
        var path = $"/zones/{name.Zone}/rrsets/{name.Relative}/{set.Wanted.Concat(set.Found).First().Record.TypeName}/actions";
        if (set.Wanted is not [var first, ..])
        {
            await RunAsync($"{path}/remove_records", new() { ["records"] = Write(set.Found) }, stop);
        }
        else if (set.Found is not [var old, ..])
        {
            await RunAsync($"{path}/add_records", new() { ["records"] = Write(set.Wanted), ["ttl"] = first.Ttl }, stop);
        }
        else
        {
            if (!set.HasSameValues(set.Found))
                await RunAsync($"{path}/set_records", new() { ["records"] = Write(set.Wanted) }, stop);
            if (first.Ttl != old.Ttl)
                await RunAsync($"{path}/change_ttl", new() { ["ttl"] = first.Ttl }, stop);
        }
    }

    private async Task RunAsync(string path, JsonObject body, CancellationToken stop)
    {
        var action = (await SendAsync(HttpMethod.Post, path, body, null, stop)).Find("action");
        for (var polls = 1; polls <= MaxPolls && action.FindText("status") == "running"; polls++)
        {
            await Task.Delay(Polls.Delay(polls, 0), time, stop);
            var id = Uri.EscapeDataString(action.FindText("id") ?? "");
            action = (await SendAsync(HttpMethod.Get, $"/zones/actions/{id}", null, null, stop)).Find("action");
        }

        if (action.FindText("status") != "success")
            throw transport.Fail($"has not completed a change: {action.Find("error").FindText("message") ?? "its action does not end"}");
    }

    private async Task<JsonNode?> SendAsync(
        HttpMethod method, string path, JsonObject? body, HttpStatusCode? absent, CancellationToken stop)
    {
        using var request = transport.CreateRequest(method, Endpoint, path);
        request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        return await transport.SendJsonAsync(request, body, absent, stop);
    }
}
