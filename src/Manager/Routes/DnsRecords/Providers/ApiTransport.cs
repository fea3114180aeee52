using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.DnsRecords.Providers;

/// <summary>Sends requests to a provider's API: without redirects, and bounded in time and size. No message has credentials.</summary>
internal sealed class ApiTransport(string provider, ProviderLogin login, Func<HttpMessageHandler> connect, TimeProvider time)
{
    internal const int MaxResponseBytes = 4 << 20, MaxPages = 200;

    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private const int MaxErrorLength = 300;

    /// <summary>The longest period of a provider's rate limit.</summary>
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromHours(1);

    internal static HttpMessageHandler Connect() => HttpHandlers.Create();

    /// <param name="endpoint">The provider's own, which the secret may replace.</param>
    internal HttpRequestMessage CreateRequest(HttpMethod method, string endpoint, string path) =>
        new(method, (login.ApiUrl ?? endpoint).TrimEnd('/') + path);

    internal DnsException Fail(string reason, Exception? cause = null, TimeSpan? retryAfter = null)
    {
        var line = ControlCharacters.Escape(login.Redact(reason));
        return new($"the DNS provider {provider} {line[..Math.Min(line.Length, MaxErrorLength)]}", cause) { RetryAfter = retryAfter };
    }

    /// <summary>Returns the body of a successful response; null if the status is <paramref name="absent"/>.</summary>
    /// <param name="findError">Finds the provider's message in the body of another response.</param>
    internal async Task<string?> SendAsync(
        HttpRequestMessage request, Func<string, string?> findError, HttpStatusCode? absent, CancellationToken stop)
    {
        request.Headers.UserAgent.Add(new("orch", Release.Version));
        using var deadline = new Deadline(Timeout, time, stop);
        using var http = new HttpMessageInvoker(connect());
        try
        {
            using var response = await http.SendAsync(request, deadline.Token);
            await response.Content.LoadIntoBufferAsync(MaxResponseBytes, deadline.Token);
            var body = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(deadline.Token));
            if (response.IsSuccessStatusCode)
                return body;
            return response.StatusCode == absent ? null : throw Fail(
                $"has refused a request with status {(int)response.StatusCode}: {findError(body) ?? response.ReasonPhrase}",
                retryAfter: ReadRetryAfter(response.Headers));
        }
        catch (OperationCanceledException late) when (!stop.IsCancellationRequested)
        {
            throw Fail($"has not responded within {Timeout.TotalSeconds:0} s", late);
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException && !stop.IsCancellationRequested)
        {
            throw Fail($"cannot be reached: {failure.GetBaseException().Message}", failure);
        }
    }

    /// <summary>Returns null for a response without JSON, and if the status is <paramref name="absent"/>.</summary>
    internal async Task<JsonNode?> SendJsonAsync(
        HttpRequestMessage request, JsonObject? body, HttpStatusCode? absent, CancellationToken stop)
    {
        if (body is not null)
            request.Content = new StringContent(body.ToJsonString()) { Headers = { ContentType = new("application/json") } };
        return Parse(await SendAsync(request, FindJsonError, absent, stop));
    }

    /// <summary>Returns the items of all pages. A page without its list is a failure, because it must not count as empty.</summary>
    /// <param name="get">Gets a page by its number, from 1.</param>
    /// <param name="hasMore">Whether another page follows the one of that number.</param>
    internal async Task<List<JsonNode?>> ListAsync(string member, Func<int, Task<JsonNode?>> get, Func<JsonNode, int, bool> hasMore)
    {
        List<JsonNode?> items = [];
        for (var number = 1; number <= MaxPages; number++)
        {
            var page = await get(number);
            items.AddRange(page.Find(member) as JsonArray ?? throw Fail($"has sent a response without \"{member}\""));
            if (!hasMore(page!, number))
                return items;
        }

        throw Fail($"has more than {MaxPages} pages of \"{member}\"");
    }

    /// <summary>A date is compared with the provider's own clock.</summary>
    private TimeSpan? ReadRetryAfter(HttpResponseHeaders headers)
    {
        var wait = headers.RetryAfter is { } after ? after.Delta ?? after.Date - (headers.Date ?? time.GetUtcNow()) : null;
        return wait > MaxRetryAfter ? MaxRetryAfter : wait;
    }

    private static JsonNode? Parse(string? text)
    {
        try
        {
            return string.IsNullOrEmpty(text) ? null : JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false });
        }
        catch (JsonException)
        {
            return null; // such as a gateway's page; the caller reports the status, or the member that it lacks
        }
    }

    /// <summary>In the forms of Cloudflare, Hetzner and DigitalOcean.</summary>
    private static string? FindJsonError(string body)
    {
        var json = Parse(body);
        return ((json.Find("errors") as JsonArray)?.FirstOrDefault() ?? json.Find("error") ?? json).FindText("message");
    }
}

/// <summary>Reads a response's members. One that is missing or has another kind counts as absent.</summary>
internal static class ApiJson
{
    internal static JsonNode? Find(this JsonNode? node, string name) => (node as JsonObject)?[name];

    /// <summary>Also the text of a number or a boolean.</summary>
    internal static string? FindText(this JsonNode? node, string name) => (node.Find(name) as JsonValue)?.ToString();

    internal static int FindNumber(this JsonNode? node, string name) =>
        int.TryParse(node.FindText(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
}
