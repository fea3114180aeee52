using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Manager.Oidc;

public sealed class IdTokenTests
{
    private static readonly JsonWebTokenHandler Handler = new() { SetDefaultTimesOnTokenCreation = false };

    /// <summary>Each spoils a good token, and names the claim that the refusal must blame.</summary>
    private static readonly Dictionary<string, (string Claim, Action<OidcScene, FakeProvider> Spoil)> Refused = new(StringComparer.Ordinal)
    {
        ["another client's"] = ("aud", (_, p) => p.Claims["aud"] = "grafana"),
        ["without an audience"] = ("aud", (_, p) => p.Claims.Remove("aud")),
        ["for the client with a slash"] = ("aud", (_, p) => p.Claims["aud"] = "orch/"),
        ["issued to another client"] = ("azp", (_, p) => p.Claims["azp"] = "grafana"),
        ["for two clients, without a party"] = ("azp", (_, p) => p.Claims["aud"] = new JsonArray("orch", "grafana")),
        ["another issuer's"] = ("iss", (_, p) => p.Claims["iss"] = "https://id.example/realms/bank"),
        ["without an issuer"] = ("iss", (_, p) => p.Claims.Remove("iss")),
        ["expired 6 minutes ago"] = ("exp", (s, p) => p.Claims["exp"] = s.Seconds(TimeSpan.FromMinutes(-6))),
        ["valid in 6 minutes"] = ("exp", (s, p) => p.Claims["nbf"] = s.Seconds(TimeSpan.FromMinutes(6))),
        ["without an expiry"] = ("exp", (_, p) => p.Claims.Remove("exp")),
        ["another login's"] = ("nonce", (_, p) => p.Claims["nonce"] = "other"),
        ["without a nonce"] = ("nonce", (_, p) => p.Claims.Remove("nonce")),
        ["without a subject"] = ("sub", (_, p) => p.Claims.Remove("sub")),
        ["unsigned"] = ("signature", (_, p) => p.Sign = Handler.CreateToken),
        ["of an unknown key"] = ("signature", (_, p) => p.Sign = payload => Handler.CreateToken(payload, FakeProvider.SecondKey)),
        ["of a withdrawn key"] = ("signature", (_, p) => p.Published = FakeProvider.SecondKey),
        ["signed with the public key as a password"] = ("signature", (_, p) => p.Sign = SignWithPublicKey),
        ["changed after its signature"] = ("signature", (_, p) => p.Sign = Tamper),
        ["malformed"] = ("id_token", (_, p) => p.Sign = _ => "a.b.c"),
        ["missing"] = ("id_token", (_, p) => p.Sign = _ => null),
    };

    private static readonly Dictionary<string, Action<OidcScene, FakeProvider>> Accepted = new(StringComparer.Ordinal)
    {
        ["expired 4 minutes ago"] = (s, p) => p.Claims["exp"] = s.Seconds(TimeSpan.FromMinutes(-4)),
        ["valid in 4 minutes"] = (s, p) => p.Claims["nbf"] = s.Seconds(TimeSpan.FromMinutes(4)),
        ["for two clients, issued to this one"] = (_, p) => (p.Claims["aud"], p.Claims["azp"]) = (new JsonArray("orch", "account"), "orch"),
        ["of a new key"] = (_, p) =>
            (p.Published, p.Sign) = (FakeProvider.SecondKey, payload => Handler.CreateToken(payload, FakeProvider.SecondKey)),
        ["of an issuer with a final slash"] = (_, p) => p.Discovery["issuer"] = $"{p.Claims["iss"] = FakeProvider.Issuer + "/"}",
    };

    public static TheoryData<string> RefusedNames => [.. Refused.Keys];

    public static TheoryData<string> AcceptedNames => [.. Accepted.Keys];

    [Theory]
    [MemberData(nameof(RefusedNames))]
    public async Task A_token_is_refused_if_it_is(string name)
    {
        var scene = await OidcScene.CreateAsync();
        var index = scene.Users.State.Index;

        var call = await scene.TryLogInAsync(meanwhile: () => Refused[name].Spoil(scene, scene.Provider));

        Assert.Equal((403, index), (call.Status, scene.Users.State.Index));
        Assert.Equal(Refused[name].Claim, Assert.Single(ModelJson.Read<ProblemsReply>(call.Bytes).Problems).Where);
    }

    [Theory]
    [MemberData(nameof(AcceptedNames))]
    public async Task A_token_is_accepted_if_it_is(string name)
    {
        var scene = await OidcScene.CreateAsync();
        await scene.LogInAsync();
        Assert.Equal("ann", OidcScene.Read(await scene.TryLogInAsync(meanwhile: () => Accepted[name](scene, scene.Provider))).User);
    }

    private static string SignWithPublicKey(string payload)
    {
        var key = new SymmetricSecurityKey(((RsaSecurityKey)FakeProvider.FirstKey.Key).Rsa.ExportSubjectPublicKeyInfo()) { KeyId = "first" };
        return Handler.CreateToken(payload, new SigningCredentials(key, "HS256"));
    }

    private static string Tamper(string payload)
    {
        var parts = Handler.CreateToken(payload.Replace("ann@", "bob@", StringComparison.Ordinal), FakeProvider.FirstKey).Split('.');
        return $"{parts[0]}.{Base64UrlEncoder.Encode(payload)}.{parts[2]}";
    }
}
