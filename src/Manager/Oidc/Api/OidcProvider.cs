using System.Buffers.Text;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Duende.IdentityModel;
using Duende.IdentityModel.Client;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Oidc.Api;

/// <summary>
/// The calls of one request to the provider. A call that fails throws an <see cref="ApiException"/>. Nothing is cached: logins are rare,
/// and a key that the provider has added or withdrawn counts at once.
/// </summary>
/// <param name="secret">The client secret; null for a public client.</param>
internal sealed class OidcProvider(OidcConfig config, string? secret, HttpMessageHandler handler, TimeProvider time) : IDisposable
{
    internal static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private const int MaxResponseBytes = 1 << 20;

    private readonly HttpClient http = new(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = MaxResponseBytes };
    private DiscoveryDocumentResponse? discovery;

    internal static HttpMessageHandler Connect(OidcConfig config) => HttpHandlers.Create().Trusting(config.TrustedRoots);

    /// <summary>The code challenge of PKCE. It is also the nonce, which ties the ID token to the holder of the verifier.</summary>
    internal static string Challenge(string verifier) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(verifier)));

    /// <summary>Refuses a new provider that cannot be reached. Settings with other mistakes get the leader's refusal.</summary>
    internal static async Task CheckChangeAsync(OidcConfig? before, OidcConfig? wanted, TimeProvider time, CancellationToken stop)
    {
        var isNew = (wanted?.Issuer, wanted?.TrustedRoots) != (before?.Issuer, before?.TrustedRoots);
        if (wanted is null || !isNew || OidcValidation.Check(wanted).Count > 0)
            return;
        using var provider = new OidcProvider(wanted, null, Connect(wanted), time);
        try
        {
            await provider.DiscoverAsync(stop);
        }
        catch (ApiException unusable)
        {
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, [new("Oidc.Issuer", unusable.Message)]));
        }
    }

    public void Dispose() => http.Dispose();

    internal async Task<DiscoveryDocumentResponse> DiscoverAsync(CancellationToken stop)
    {
        if (discovery is not null)
            return discovery;

        // Google and Entra ID have endpoints on other hosts than the issuer's. All of them must still have HTTPS.
        using var request = new DiscoveryDocumentRequest
        {
            Address = config.Issuer, Policy = { ValidateEndpoints = false, AllowHttpOnLoopback = false },
        };
        var found = Require(await CallAsync(limit => http.GetDiscoveryDocumentAsync(request, limit), stop), "describe itself");
        return discovery = found is { AuthorizeEndpoint: not null, TokenEndpoint: not null }
            ? found
            : throw new ApiException(502, $"the provider {config.Issuer} has no endpoints for the authorization code flow");
    }

    /// <param name="wantsGroups">Keycloak refuses a scope that the client lacks, so a cluster without groups asks for none.</param>
    internal async Task<string> ChooseScopeAsync(bool wantsGroups, CancellationToken stop) =>
        wantsGroups && (await DiscoverAsync(stop)).ScopesSupported.Contains(OidcIdentity.GroupsClaim, StringComparer.Ordinal)
            ? $"openid email profile {OidcIdentity.GroupsClaim}"
            : "openid email profile";

    internal async Task<LoginStart> AuthorizeAsync(string scope, string redirectUri, int? port, CancellationToken stop)
    {
        var verifier = CreateRandomText();
        var state = port is null ? CreateRandomText() : FormattableString.Invariant($"{port}.{CreateRandomText()}");
        var url = new RequestUrl((await DiscoverAsync(stop)).AuthorizeEndpoint!).CreateAuthorizeUrl(
            config.Client, OidcConstants.ResponseTypes.Code, scope, redirectUri, state, nonce: Challenge(verifier),
            codeChallenge: Challenge(verifier), codeChallengeMethod: OidcConstants.CodeChallengeMethods.Sha256);
        return new() { Url = url, Verifier = verifier, State = state };
    }

    /// <summary>Keycloak can demand PKCE in this flow too, and other providers ignore it.</summary>
    internal async Task<LoginStart> AuthorizeDeviceAsync(string scope, CancellationToken stop)
    {
        var verifier = CreateRandomText();
        var endpoint = (await DiscoverAsync(stop)).DeviceAuthorizationEndpoint
            ?? throw new ApiException(403, $"the provider {config.Issuer} has no device flow");
        using var request = Sign(new DeviceAuthorizationRequest { Address = endpoint, Scope = scope });
        request.Parameters.Add(OidcConstants.AuthorizeRequest.CodeChallenge, Challenge(verifier));
        request.Parameters.Add(OidcConstants.AuthorizeRequest.CodeChallengeMethod, OidcConstants.CodeChallengeMethods.Sha256);
        var device = Require(await CallAsync(limit => http.RequestDeviceAuthorizationAsync(request, limit), stop), "begin the device flow");
        return new()
        {
            Url = device.VerificationUriComplete ?? device.VerificationUri ?? "", Verifier = verifier, DeviceCode = device.DeviceCode,
            UserCode = device.UserCode, Interval = device.Interval,
        };
    }

    /// <summary>The response has an ID token, or says that the person has not confirmed the device yet.</summary>
    internal async Task<TokenResponse> RedeemAsync(LoginGrant grant, string redirectUri, CancellationToken stop)
    {
        using var request = Sign(new TokenRequest
        {
            Address = (await DiscoverAsync(stop)).TokenEndpoint,
            GrantType = grant.IsDevice ? OidcConstants.GrantTypes.DeviceCode : OidcConstants.GrantTypes.AuthorizationCode,
        });
        request.Parameters.Add(grant.IsDevice ? OidcConstants.TokenRequest.DeviceCode : OidcConstants.TokenRequest.Code, grant.Code);
        request.Parameters.Add(OidcConstants.TokenRequest.CodeVerifier, grant.Verifier);
        request.Parameters.AddOptional(OidcConstants.TokenRequest.RedirectUri, grant.IsDevice ? null : redirectUri);
        var tokens = await CallAsync(limit => http.RequestTokenAsync(request, limit), stop);
        return tokens.Error is OidcConstants.TokenErrors.AuthorizationPending or OidcConstants.TokenErrors.SlowDown
            ? tokens
            : Require(tokens, "confirm the login");
    }

    /// <summary>Null if the provider has no UserInfo endpoint.</summary>
    internal async Task<IReadOnlyList<Claim>?> ReadUserInfoAsync(string? accessToken, CancellationToken stop)
    {
        if ((await DiscoverAsync(stop)).UserInfoEndpoint is not { } endpoint || accessToken is null)
            return null;
        using var request = new UserInfoRequest { Address = endpoint, Token = accessToken };
        return [.. Require(await CallAsync(limit => http.GetUserInfoAsync(request, limit), stop), "describe the person").Claims];
    }

    private static string CreateRandomText() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    /// <summary>Every provider takes a secret in the header (RFC 6749, section 2.3.1). authentik also needs the ID in the body.</summary>
    private T Sign<T>(T request) where T : ProtocolRequest
    {
        if (secret is not null)
            request.SetBasicAuthenticationOAuth(config.Client, secret);
        (request.ClientId, request.ClientCredentialStyle) = (config.Client, ClientCredentialStyle.PostBody);
        return request;
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken stop)
    {
        using var deadline = new Deadline(CallTimeout, time, stop);
        try
        {
            var response = await call(deadline.Token);
            deadline.Token.ThrowIfCancellationRequested(); // the library returns some cancellations as errors
            return response;
        }
        catch (OperationCanceledException late) when (deadline.HasPassed)
        {
            var message = $"the provider {config.Issuer} has not responded within {CallTimeout.TotalSeconds:0} s";
            throw new ApiException(504, message, inner: late);
        }
    }

    /// <param name="purpose">Completes the words "did not".</param>
    private T Require<T>(T response, string purpose) where T : ProtocolResponse
    {
        if (!response.IsError)
            return response;
        var refusal = response.Json is null ? null : response.TryGet(OidcConstants.TokenResponse.Error);
        var reason = response.Exception?.GetBaseException().Message
            ?? (refusal is null ? response.Error : $"{refusal} {response.TryGet(OidcConstants.TokenResponse.ErrorDescription)}".TrimEnd());
        var advice = (response.Exception, refusal) switch
        {
            (HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }, _) =>
                " (if it has a CA of its own, an admin adds --oidc-ca FILE to the flags that name it)",
            (_, OidcConstants.TokenErrors.InvalidClient) when config.Secret is { } name =>
                $" (if the client has a new secret, an admin runs \"orch secret update {name} FILE\")",
            (_, OidcConstants.TokenErrors.InvalidClient) => " (an admin checks --oidc-client and --oidc-secret)",
            _ => "",
        };
        var status = refusal is null || (int)response.HttpStatusCode >= 500 ? 502 : 403;
        throw new ApiException(status, ControlCharacters.Escape($"the provider {config.Issuer} did not {purpose}: {reason}{advice}"));
    }
}
