using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>An ACME authority in virtual time. It checks nonces and signed URLs; the tests with Pebble check the signatures.</summary>
internal sealed class FakeAuthority(string name, TimeProvider time)
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(20);
    private static readonly byte[] IssuerKeyId = [1, 2, 3, 4];

    private readonly HashSet<string> nonces = [];
    private readonly ECDsa issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private int issuedNonces;

    internal string Directory => At("directory");

    /// <summary>The first segment of each request's path, with its time.</summary>
    internal List<(string Kind, DateTimeOffset At)> Requests { get; } = [];

    internal List<Account> Accounts { get; } = [];
    internal List<Order> Orders { get; } = [];
    internal TimeSpan Lifetime { get; set; } = TimeSpan.FromDays(90);
    internal bool ListsOrders { get; set; } = true;

    /// <summary>The suggested window for a certificate; null: the directory has no renewal information.</summary>
    internal Func<Order, (DateTimeOffset Start, DateTimeOffset End)>? Window { get; set; }

    /// <summary>Takes the host and the token. Returns the HTTP response for a name, or the TXT record for a wildcard.</summary>
    internal Func<string, string, string?> Fetch { get; set; } = (_, _) => null;

    /// <summary>Takes the kind of a request, and may respond in the authority's place.</summary>
    internal Func<string, HttpResponseMessage?> Intercept { get; set; } = _ => null;

    /// <summary>Called before a request takes effect, and again before its response arrives.</summary>
    internal Action OnWire { get; set; } = () => { };

    /// <summary>Replaces a chain that is about to be sent.</summary>
    internal Func<string, string> Garble { get; set; } = chain => chain;

    internal IEnumerable<DateTimeOffset> TimesOf(string kind) => Requests.Where(r => r.Kind == kind).Select(r => r.At);

    internal static HttpResponseMessage Problem(int status, string type, string detail, TimeSpan? retryAfter = null)
    {
        var response = Json(new() { ["type"] = $"urn:ietf:params:acme:error:{type}", ["detail"] = detail }, status);
        response.Headers.RetryAfter = retryAfter is { } delay ? new(delay) : null;
        return response;
    }

    internal async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken stop)
    {
        await Task.Delay(Latency, time, stop);
        OnWire();
        var path = request.RequestUri!.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries);
        Requests.Add((path[0], time.GetUtcNow()));
        var body = request.Content is null ? null : JsonNode.Parse(await request.Content.ReadAsByteArrayAsync(stop));
        var response = Intercept(path[0]) ?? (body is null ? Get(path) : Post(path, request.RequestUri.OriginalString, body));
        var nonce = $"nonce-{++issuedNonces}";
        nonces.Add(nonce);
        response.Headers.Add("Replay-Nonce", nonce);
        await Task.Delay(Latency, time, stop);
        OnWire();
        await Task.Delay(Latency, time, stop);
        return response;
    }

    private static HttpResponseMessage Json(JsonObject body, int status = 200, string? location = null) => new((HttpStatusCode)status)
    {
        Content = new StringContent(body.ToJsonString()),
        Headers = { Location = location is null ? null : new(location) },
    };

    private static JsonNode? Decode(JsonNode? text) =>
        (string)text! is { Length: > 0 } encoded ? JsonNode.Parse(Base64Url.DecodeFromChars(encoded)) : null;

    private static string Digest(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private string At(string path) => $"https://{name}/{path}";

    private HttpResponseMessage Get(string[] path)
    {
        if (path is ["renewal", var id])
        {
            var (start, end) = Window!(Orders.Single(order => order.RenewalId == id));
            var response = Json(new() { ["suggestedWindow"] = new JsonObject { ["start"] = $"{start:O}", ["end"] = $"{end:O}" } });
            response.Headers.RetryAfter = new(TimeSpan.FromHours(12));
            return response;
        }

        return Json(new()
        {
            ["newNonce"] = At("nonce"), ["newAccount"] = At("new-account"), ["newOrder"] = At("new-order"),
            ["renewalInfo"] = Window is null ? null : At("renewal"),
        });
    }

    private HttpResponseMessage Post(string[] path, string url, JsonNode jws)
    {
        var (header, payload) = (Decode(jws["protected"])!, Decode(jws["payload"]));
        if (!nonces.Remove((string)header["nonce"]!) || (string?)header["url"] != url)
            return Problem(400, "badNonce", "the nonce is used up, or the URL differs");
        if (path is ["new-account"])
            return Register(Digest(header["jwk"]!.ToJsonString()), payload!);
        if (Accounts.Find(known => known.Url == (string?)header["kid"]) is not { } account)
            return Problem(400, "accountDoesNotExist", "no such account");
        if (account.IsDeactivated)
            return Problem(403, "unauthorized", "the account is deactivated");
        if (path is ["account", _])
            return Show(account, payload, 200);
        if (path is ["orders"])
            return Json(new() { ["orders"] = new JsonArray([.. Orders.Select(one => (JsonNode?)At($"order/{one.Id}"))]) });
        if (path is ["new-order"])
            return Place(account, payload!);
        if (Orders.Find(one => one.Id == path[1] && one.Account == account) is not { } order)
            return Problem(404, "malformed", "no such order");
        return path[0] switch
        {
            "challenge" => Validate(order),
            "finalize" => Finalize(order, payload!),
            "authorization" => Authorization(order),
            "certificate" => new() { Content = new StringContent(Garble(order.Chain!)) },
            _ => Show(order, 200),
        };
    }

    private HttpResponseMessage Register(string thumbprint, JsonNode payload)
    {
        if (Accounts.Find(known => known.Thumbprint == thumbprint) is { } existing)
            return existing.IsDeactivated ? Problem(403, "unauthorized", "the account is deactivated") : Show(existing, null, 200);
        Accounts.Add(new(At($"account/{issuedNonces}"), thumbprint));
        return Show(Accounts[^1], payload, 201);
    }

    private HttpResponseMessage Show(Account account, JsonNode? update, int status)
    {
        account.Contact = update?["contact"]?.ToJsonString() ?? account.Contact;
        return Json(
            new() { ["status"] = "valid", ["contact"] = JsonNode.Parse(account.Contact), ["orders"] = ListsOrders ? At("orders") : null },
            status, account.Url);
    }

    /// <summary>An authority that lists no orders returns the open one again, as Let's Encrypt does.</summary>
    private HttpResponseMessage Place(Account account, JsonNode payload)
    {
        var (host, replaces) = ((string)payload["identifiers"]![0]!["value"]!, (string?)payload["replaces"]);
        if (!ListsOrders && Orders.Find(one => one.Host == host && one.Status is "pending" or "ready") is { } open)
            return Show(open, 201);
        if (replaces is not null && Orders.Exists(one => one.Replaces == replaces && one.Status != "invalid"))
            return Problem(409, "alreadyReplaced", "another order replaces it");
        Orders.Add(new($"{issuedNonces}", account, host, replaces, time.GetUtcNow()));
        return Show(Orders[^1], 201);
    }

    private HttpResponseMessage Show(Order order, int status) => Json(
        new()
        {
            ["status"] = order.Status,
            ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = order.Host }),
            ["authorizations"] = new JsonArray((JsonNode?)At($"authorization/{order.Id}")),
            ["finalize"] = At($"finalize/{order.Id}"),
            ["certificate"] = order.Status == "valid" ? At($"certificate/{order.Id}") : null,
        },
        status, At($"order/{order.Id}"));

    private HttpResponseMessage Authorization(Order order)
    {
        var status = order.Status is "pending" or "invalid" ? order.Status : "valid";
        JsonObject Challenge(string type) => new()
        {
            ["type"] = type,
            ["status"] = status,
            ["url"] = At($"challenge/{order.Id}"),
            ["token"] = order.Token,
            ["error"] = status != "invalid" ? null
                : new JsonObject { ["type"] = "urn:ietf:params:acme:error:connection", ["detail"] = "Timeout" },
        };
        var challenges = new JsonArray(new JsonObject { ["type"] = "future-01" }, Challenge("dns-01"));
        if (order.Host[0] != '*')
            challenges.Add((JsonNode)Challenge("http-01"));
        return Json(new() { ["status"] = status, ["challenges"] = challenges });
    }

    private HttpResponseMessage Validate(Order order)
    {
        var expected = $"{order.Token}.{order.Account.Thumbprint}";
        if (order.Status == "pending")
            order.Status = Fetch(order.Host, order.Token) is var found && (found == expected || found == Digest(expected)) ? "ready"
                : "invalid";
        return Json([]);
    }

    private HttpResponseMessage Finalize(Order order, JsonNode payload)
    {
        if (order.Status != "ready")
            return Problem(403, "orderNotReady", $"the order is {order.Status}");
        var asked = CertificateRequest.LoadSigningRequest(
            Base64Url.DecodeFromChars((string)payload["csr"]!), HashAlgorithmName.SHA256,
            CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions);
        asked.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(IssuerKeyId));

        // The high bit gives the serial number a leading zero in DER, which is part of the renewal id.
        byte[] serial = [0x87, .. Encoding.ASCII.GetBytes(order.Id)];
        var now = time.GetUtcNow();
        using var leaf = asked.Create(
            new($"CN={name}"), X509SignatureGenerator.CreateForECDsa(issuerKey), now.AddDays(-2), now + Lifetime, serial);
        order.RenewalId = $"{Base64Url.EncodeToString(IssuerKeyId)}.{Base64Url.EncodeToString([0, .. serial])}";
        (order.Chain, order.Status) = (leaf.ExportCertificatePem() + "\n", "processing");
        var response = Show(order, 200);
        order.Status = "valid";
        return response;
    }

    internal sealed record Account(string Url, string Thumbprint)
    {
        internal string Contact { get; set; } = "[]";
        internal bool IsDeactivated { get; set; }
    }

    internal sealed record Order(string Id, Account Account, string Host, string? Replaces, DateTimeOffset PlacedAt)
    {
        internal string Token => $"token-{Id}";
        internal string Status { get; set; } = "pending";
        internal string? Chain { get; set; }
        internal string? RenewalId { get; set; }
    }
}
