using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Orchestrator.Tests.Unit.Manager.Oidc;

/// <summary>A provider that redeems every code for an ID token with <see cref="Claims"/>. Its endpoints are on another host.</summary>
internal sealed class FakeProvider : HttpMessageHandler
{
    internal const string Issuer = "https://id.example/realms/shop", Client = "orch";

    private static readonly RSA First = RSA.Create(2048), Second = RSA.Create(2048);

    internal static SigningCredentials FirstKey => new(new RsaSecurityKey(First) { KeyId = "first" }, "RS256");

    internal static SigningCredentials SecondKey => new(new RsaSecurityKey(Second) { KeyId = "second" }, "RS256");

    internal JsonObject Discovery { get; } = new()
    {
        ["issuer"] = Issuer, ["authorization_endpoint"] = "https://api.example/authorize", ["jwks_uri"] = "https://api.example/keys",
        ["token_endpoint"] = "https://api.example/token", ["userinfo_endpoint"] = "https://api.example/me",
        ["device_authorization_endpoint"] = "https://api.example/device", ["scopes_supported"] = new JsonArray("openid", "groups"),
    };

    internal JsonObject Claims { get; } = new()
    {
        ["iss"] = Issuer, ["aud"] = Client, ["sub"] = "17", ["email"] = "ann@shop.example", ["email_verified"] = true,
    };

    internal JsonObject UserInfo { get; } = new() { ["sub"] = "17" };

    internal SigningCredentials Published { get; set; } = FirstKey;

    /// <summary>Makes the ID token from its payload.</summary>
    internal Func<string, string?> Sign { get; set; } = payload => new JsonWebTokenHandler().CreateToken(payload, FirstKey);

    /// <summary>The token endpoint responds with this error.</summary>
    internal (HttpStatusCode Status, string Code)? TokenError { get; set; }

    internal bool Hangs { get; set; }

    /// <summary>The fields of the last form, and its header <c>Authorization</c> under that name.</summary>
    internal Dictionary<string, string> Form { get; private set; } = [];

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Hangs)
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        if (request.Content is { } content)
        {
            Form = QueryHelpers.ParseQuery(await content.ReadAsStringAsync(cancellationToken)).ToDictionary(f => f.Key, f => $"{f.Value}");
            Form["Authorization"] = $"{request.Headers.Authorization}";
        }

        return request.RequestUri!.Segments[^1] switch
        {
            "openid-configuration" => Reply(Discovery),
            "keys" => Reply(new() { ["keys"] = new JsonArray(DescribeKey()) }),
            "token" when TokenError is var (status, code) => Reply(new() { ["error"] = code }, status),
            "token" => Reply(new() { ["access_token"] = "access", ["id_token"] = Sign(Claims.ToJsonString()) }),
            "device" => Reply(new() { ["device_code"] = "device", ["user_code"] = "ABCD", ["verification_uri"] = "https://id.example/d" }),
            "me" => Reply(UserInfo),
            _ => new(HttpStatusCode.NotFound),
        };
    }

    private static HttpResponseMessage Reply(JsonObject body, HttpStatusCode status = HttpStatusCode.OK) =>
        new(status) { Content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json") };

    private JsonObject DescribeKey()
    {
        var key = JsonWebKeyConverter.ConvertFromSecurityKey(Published.Key);
        return new() { ["kty"] = key.Kty, ["use"] = "sig", ["kid"] = key.Kid, ["n"] = key.N, ["e"] = key.E };
    }
}
