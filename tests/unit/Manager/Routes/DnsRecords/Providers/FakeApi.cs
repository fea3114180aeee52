using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Web;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Routes.DnsRecords;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

internal sealed record FakeCall(HttpRequestMessage Request, string Body)
{
    internal string Method => Request.Method.Method;

    internal string[] Path => Uri.UnescapeDataString(Request.RequestUri!.AbsolutePath).Split('/')[1..];

    internal NameValueCollection Query => HttpUtility.ParseQueryString(Request.RequestUri!.Query);

    internal JsonNode Json => JsonNode.Parse(Body)!;

    internal string? Header(string name) => Request.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : null;
}

internal enum ApiFault
{
    None,
    DeniesChanges,
    RefusesAdditions,

    /// <summary>It makes the next change, and the response is lost.</summary>
    LosesResponse,

    /// <summary>It confirms changes, and does not make them.</summary>
    IgnoresChanges,

    /// <summary>It refuses every call for five minutes, as Cloudflare does: with 429 and Retry-After.</summary>
    LimitsRate,
}

/// <summary>A provider's API in this process. A page has two items, so every list of three needs the next page.</summary>
internal abstract class FakeApi(FakeZone zone) : HttpMessageHandler
{
    internal const string Token = "sword-fish";

    protected const int PageSize = 2;

    /// <summary>The account's zones, in the order of their names.</summary>
    protected static readonly string[] Zones = ["a.com", "b.com", "c.com", FakeZone.Name, "z.com"];

    private readonly Lock guard = new();

    internal ApiFault Fault { get; set; }

    internal int Changes { get; private set; }

    internal int LimitedCalls { get; private set; }

    /// <summary>The lines of the secret.</summary>
    internal abstract string Login { get; }

    protected FakeZone Zone => zone;

    internal static FakeApi Create(string provider, FakeZone zone) => provider switch
    {
        "cloudflare" => new FakeCloudflare(zone),
        "digitalocean" => new FakeDigitalOcean(zone),
        "hetzner" => new FakeHetzner(zone),
        _ => new FakeRoute53(zone),
    };

    internal DnsAccess Open(string provider, string? login = null)
    {
        var secret = Encoding.UTF8.GetBytes($"API_URL=https://provider.invalid\n{login ?? Login}");
        var lexicon = new Lexicon(null, [], new FakeTimeProvider()) { SearchPath = "/nonexistent" };
        return DnsAccess.Open(provider, secret, lexicon, new NoPauses(), () => this) with { Lookup = zone.Lookup };
    }

    protected static HttpResponseMessage Reply(int status, object body) =>
        new((HttpStatusCode)status) { Content = new StringContent(body as string ?? JsonSerializer.Serialize(body)) };

    protected static int Number(string? text) => int.Parse(text ?? "1", CultureInfo.InvariantCulture);

    protected static string Relative(string name) => name == FakeZone.Name ? "@" : name[..^(FakeZone.Name.Length + 1)];

    protected static string Absolute(string name) => name == "@" ? FakeZone.Name : $"{name}.{FakeZone.Name}";

    protected static (T[] Items, int Page, int Last) Paginate<T>(FakeCall call, IEnumerable<T> items)
    {
        var (pages, page) = (items.Chunk(PageSize).ToList(), Number(call.Query["page"]));
        return (pages.ElementAtOrDefault(page - 1) ?? [], page, pages.Count);
    }

    protected abstract HttpResponseMessage Respond(FakeCall call);

    protected abstract HttpResponseMessage Refuse(int status, string message);

    protected virtual bool IsAuthorized(FakeCall call) => call.Header("Authorization") == $"Bearer {Token}";

    /// <summary>Holds back the call's response.</summary>
    protected virtual Task WaitAsync(FakeCall call) => Task.CompletedTask;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Assert.Equal("provider.invalid", request.RequestUri!.Host);
        var call = new FakeCall(request, request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken));
        HttpResponseMessage response;
        lock (guard)
        {
            if (!IsAuthorized(call))
                return Refuse(401, $"invalid credentials: {call.Header("Authorization")}");
            if (Fault == ApiFault.LimitsRate)
                return Limit();
            response = call.Method == "GET" ? Respond(call) : Change(call);
        }

        await WaitAsync(call);

        // Another caller can now read the same records.
        await Task.Delay(TimeSpan.FromMilliseconds(2), TimeProvider.System, cancellationToken);
        return response;
    }

    private HttpResponseMessage Limit()
    {
        LimitedCalls++;
        var response = Refuse(429, "too many requests");
        response.Headers.RetryAfter = new(TimeSpan.FromMinutes(5));
        return response;
    }

    private HttpResponseMessage Change(FakeCall call)
    {
        Changes++;
        var before = zone.Records;
        var response = Respond(call);
        var hasAdded = zone.Records.Any(record => !before.Any(old => (old.Name, old.Value) == (record.Name, record.Value)));
        switch (Fault)
        {
            case ApiFault.DeniesChanges:
            case ApiFault.RefusesAdditions when hasAdded:
                zone.Records = before;
                return Refuse(403, $"{Token} may not do that");
            case ApiFault.IgnoresChanges:
                zone.Records = before;
                return response;
            case ApiFault.LosesResponse:
                Fault = ApiFault.None;
                throw new HttpRequestException("connection reset");
            default:
                return response;
        }
    }

    /// <summary>Its pauses end at once, and its timeouts never.</summary>
    private sealed class NoPauses : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => base.CreateTimer(
            callback, state, dueTime > TimeSpan.Zero && dueTime.TotalSeconds < 10 ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, period);
    }
}
