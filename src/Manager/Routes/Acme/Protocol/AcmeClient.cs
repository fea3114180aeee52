using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>A client of one authority (RFC 8555 and 9773). Calls may run side by side, and throw <see cref="AcmeException"/>.</summary>
internal sealed class AcmeClient(string directoryUrl, AcmeTransport transport)
{
    /// <summary>An authority may refuse any nonce, and Pebble does so at random.</summary>
    private const int MaxNonceAttempts = 20;

    private const int MaxSpareNonces = 16;
    private const int MaxOrderPages = 100;
    private const int MaxOrdersSearched = 32;

    /// <summary>The newest nonce is the likeliest to be valid.</summary>
    private readonly ConcurrentStack<string> nonces = new();

    private volatile AcmeDirectory? directory;

    /// <summary>Creates the key's account or finds it, sets its contact, and returns its URL. This accepts the terms of service.</summary>
    internal async Task<string> RegisterAsync(string keyPem, string? email, CancellationToken stop, AccountBinding? binding = null)
    {
        directory = null; // the authority may have moved its resources while it was away
        nonces.Clear();
        var resources = await DirectoryAsync(stop);
        string[] contact = email is null ? [] : [$"mailto:{email}"];
        var (key, request) =
            (new AccountKey(keyPem, null), new JsonObject { ["termsOfServiceAgreed"] = true, ["contact"] = ToJson(contact) });
        if (binding is not null)
        {
            request["externalAccountBinding"] = key.Bind(binding, resources.NewAccount);
        }
        else if (resources.NeedsExternalAccount)
        {
            throw new AcmeException(
                AcmeFault.Refused, "the authority needs an external account binding: run \"orch swarm update --acme-eab KID:SECRET\"");
        }

        var response = await PostAsync(key, resources.NewAccount, request, stop);
        var account = response.Json();
        if (account.Text("status") is { } status and not "valid")
            throw new AcmeException(AcmeFault.Refused, $"the account is {status}") { ProblemType = "unauthorized" };
        var url = response.Location ?? throw response.Malformed("a registration names its account in a Location header");
        AcmeTransport.Check(url);

        // The contact in the request is ignored if the account existed (section 7.3.1).
        if (response.Status != 201 && !account.Texts("contact").SequenceEqual(contact, StringComparer.Ordinal))
            await PostAsync(new(keyPem, url), url, new() { ["contact"] = ToJson(contact) }, stop);
        return url;
    }

    /// <summary>Places an order for one name, and returns its URL.</summary>
    /// <param name="replaces">The renewal id of the certificate that the new one follows, if this authority has issued it.</param>
    internal async Task<string> PlaceOrderAsync(AccountKey key, string host, string? replaces, CancellationToken stop)
    {
        var resources = await DirectoryAsync(stop);
        var payload = new JsonObject { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) };
        var isReplacement = replaces is not null && resources.RenewalInfo is not null;
        if (isReplacement)
            payload["replaces"] = replaces;
        try
        {
            var response = await PostAsync(key, resources.NewOrder, payload, stop);
            var url = response.Location ?? throw response.Malformed("a new order is named in a Location header");
            AcmeTransport.Check(url);
            return url;
        }
        catch (AcmeException refused) when (isReplacement && refused.Fault == AcmeFault.Refused)
        {
            // A lost order has replaced the certificate already, or an earlier account has ordered it (RFC 9773, section 5).
            return await PlaceOrderAsync(key, host, null, stop);
        }
    }

    /// <summary>
    /// Finds an order for the name that has not been finalized, among the last ones that the account lists (section 7.1.2.1). Let's Encrypt
    /// lists none, and instead returns such an order when it is placed again.
    /// </summary>
    internal async Task<string?> FindOrderAsync(AccountKey key, string accountUrl, string host, CancellationToken stop)
    {
        var urls = new List<string>();
        try
        {
            var page = (await PostAsync(key, accountUrl, null, stop)).Json().Text("orders");
            for (var pages = 0; !string.IsNullOrEmpty(page) && pages < MaxOrderPages; pages++)
            {
                var response = await PostAsync(key, page, null, stop);
                urls = [.. urls.Concat(response.Json().Texts("orders")).TakeLast(MaxOrdersSearched)];
                page = response.Next;
            }

            foreach (var url in Enumerable.Reverse(urls))
            {
                if (await GetOrderAsync(key, url, stop) is { Status: "pending" or "ready", Names: [var name] } && name == host)
                    return url;
            }

            return null;
        }
        catch (AcmeException failure) when (failure is { Fault: not AcmeFault.RateLimited, InnerException: null, RetryAfter: null })
        {
            return null; // the authority responds, but not with a list: a second order is better than none
        }
    }

    internal async Task<AcmeOrder> GetOrderAsync(AccountKey key, string url, CancellationToken stop) =>
        AcmeOrder.Read(await PostAsync(key, url, null, stop));

    internal async Task<AcmeAuthorization> GetAuthorizationAsync(AccountKey key, string url, CancellationToken stop) =>
        AcmeAuthorization.Read(await PostAsync(key, url, null, stop));

    /// <summary>Asks the authority to validate a challenge whose response is in place (section 7.5.1).</summary>
    internal Task ValidateAsync(AccountKey key, string challengeUrl, CancellationToken stop) => PostAsync(key, challengeUrl, [], stop);

    /// <param name="signingRequest">PKCS #10, DER.</param>
    internal async Task<AcmeOrder> FinalizeAsync(AccountKey key, string url, byte[] signingRequest, CancellationToken stop) =>
        AcmeOrder.Read(await PostAsync(key, url, new() { ["csr"] = Base64Url.EncodeToString(signingRequest) }, stop));

    /// <summary>Returns the PEM chain.</summary>
    internal async Task<string> DownloadAsync(AccountKey key, string url, CancellationToken stop) =>
        Encoding.UTF8.GetString((await PostAsync(key, url, null, stop)).Body);

    /// <summary>Returns null if the authority has no renewal information.</summary>
    internal async Task<RenewalWindow?> GetRenewalWindowAsync(string renewalId, CancellationToken stop) =>
        (await DirectoryAsync(stop)).RenewalInfo is { } url
            ? RenewalWindow.Read((await transport.SendAsync(HttpMethod.Get, $"{url.TrimEnd('/')}/{renewalId}", null, stop)).EnsureSuccess())
            : null;

    private static JsonArray ToJson(string[] items) => new([.. items.Select(item => (JsonNode?)item)]);

    private async Task<AcmeDirectory> DirectoryAsync(CancellationToken stop) =>
        directory ??= AcmeDirectory.Read((await transport.SendAsync(HttpMethod.Get, directoryUrl, null, stop)).EnsureSuccess());

    /// <summary>Repeats a request whose nonce was refused, with the nonce that came with the refusal (section 6.5).</summary>
    private async Task<AcmeResponse> PostAsync(AccountKey key, string url, JsonObject? payload, CancellationToken stop)
    {
        var nonce = nonces.TryPop(out var spare) ? spare : null;
        for (var attempt = 1; ; attempt++)
        {
            var jws = key.Sign(url, nonce ?? await NewNonceAsync(stop), payload);
            var response = await transport.SendAsync(HttpMethod.Post, url, jws, stop);
            nonce = response.Nonce;
            if (response.Problem?.Type == "badNonce" && attempt < MaxNonceAttempts)
                continue;
            if (nonce is not null && nonces.Count < MaxSpareNonces)
                nonces.Push(nonce);
            return response.EnsureSuccess();
        }
    }

    private async Task<string> NewNonceAsync(CancellationToken stop)
    {
        var response = (await transport.SendAsync(HttpMethod.Head, (await DirectoryAsync(stop)).NewNonce, null, stop)).EnsureSuccess();
        return response.Nonce ?? throw response.Malformed("it has no Replay-Nonce header");
    }
}
