using System.Security.Claims;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Oidc.Api;

/// <summary>The conditions of one login's ID token (OpenID Connect Core 1.0, section 3.1.3.7).</summary>
/// <param name="Keys">The provider's JSON Web Key Set.</param>
/// <param name="Nonce">Null in the device flow, which has none.</param>
internal sealed record IdTokenRules(string Issuer, string Client, string Keys, string? Nonce, DateTimeOffset Now)
{
    /// <summary>The clocks of the provider and of this manager may differ by this much.</summary>
    internal static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    /// <summary>Only algorithms with a public key.</summary>
    private static readonly string[] Algorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    /// <exception cref="ApiException">403, with a problem that names the claim.</exception>
    internal async Task<IReadOnlyList<Claim>> ValidateAsync(string? token)
    {
        var result = await new JsonWebTokenHandler().ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = Issuer, ValidAudience = Client, IgnoreTrailingSlashWhenValidatingAudience = false, ValidAlgorithms = Algorithms,
            IssuerSigningKeys = new JsonWebKeySet(Keys).GetSigningKeys(),
            CryptoProviderFactory = new() { CacheSignatureProviders = false },
            LifetimeValidator = (notBefore, expires, _, _) => IsCurrent(notBefore, expires),
        });
        if (result is not { IsValid: true, SecurityToken: JsonWebToken valid })
            throw Explain(result.Exception);
        var party = valid.Azp is [_, ..] ? [valid.Azp] : valid.Audiences;
        if (party.Any(client => client != Client))
            throw Refuse("azp", "it was issued to another client");
        if (Nonce is not null && valid.Claims.FirstOrDefault(claim => claim.Type == "nonce")?.Value != Nonce)
            throw Refuse("nonce", "it belongs to another login");
        return valid.Subject is [_, ..] ? [.. valid.Claims] : throw Refuse("sub", "it names no person");
    }

    private static ApiException Refuse(string claim, string reason)
    {
        var message = $"the provider's ID token is refused: {reason}";
        return new(403, message, [new(claim, message)]);
    }

    /// <summary>The library would read the system's clock.</summary>
    private bool IsCurrent(DateTime? notBefore, DateTime? expires) =>
        expires > (Now - ClockSkew).UtcDateTime && !(notBefore > (Now + ClockSkew).UtcDateTime);

    private ApiException Explain(Exception failure) => failure switch
    {
        SecurityTokenInvalidIssuerException => Refuse("iss", $"its issuer is not {Issuer}"),
        SecurityTokenInvalidAudienceException => Refuse("aud", "it is meant for another client"),
        SecurityTokenInvalidLifetimeException =>
            Refuse("exp", $"it is not valid at {Now.UtcDateTime:u}, this manager's time: check the clocks of the manager and the provider"),
        SecurityTokenInvalidSignatureException or SecurityTokenInvalidAlgorithmException =>
            Refuse("signature", "it is not signed with an RSA or ECDSA key that the provider publishes"),
        _ => Refuse("id_token", "it is missing, encrypted or malformed"),
    };
}
