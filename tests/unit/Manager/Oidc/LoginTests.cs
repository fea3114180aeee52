using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.WebUtilities;
using Orchestrator.Manager.Oidc.Api;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Manager.Oidc;

public sealed class LoginTests
{
    [Theory]
    [InlineData("{'email':'Ann@Shop.example','email_verified':true}", "{}", "user:ann")]
    [InlineData("{'email':'ann@shop.example','email_verified':'true'}", "{}", "user:ann")]
    [InlineData("{'email':'ann@shop.example','xms_edov':true}", "{}", "user:ann")]
    [InlineData("{}", "{'email':'ann@shop.example','email_verified':true}", "user:ann")]
    [InlineData("{'email':'ann@shop.example','email_verified':true,'groups':['developers']}", "{}", "user:ann")]
    [InlineData("{'email':'bob@shop.example','email_verified':true,'groups':['x','developers']}", "{}", "user:dev/bob@shop.example")]
    [InlineData("{'email':'bob@shop.example','email_verified':true}", "{'groups':['developers']}", "user:dev/bob@shop.example")]
    [InlineData("{'email':'ann@shop.example','email_verified':false,'groups':'developers'}", "{}", "user:dev/ann@shop.example#17")]
    [InlineData("{'preferred_username':'a\\nb/c#1','groups':['developers']}", "{}", "user:dev/a_b_c_1#17")]
    [InlineData("{'email':'ann@shop.example','email_verified':false}", "{}", null)]
    [InlineData("{'email':'ann@shop.example'}", "{}", null)]
    [InlineData("{'email':'ann@shop.example'}", "{'email':'bob@shop.example','email_verified':true}", null)]
    [InlineData("{'email':'ann@shop.example','email_verified':false,'xms_edov':true}", "{}", null)]
    [InlineData("{'preferred_username':'ann@shop.example','email_verified':true}", "{}", null)]
    [InlineData("{'email':'\u212Aim@shop.example','email_verified':true}", "{}", null)]
    [InlineData("{'email':'bob@shop.example','email_verified':true,'groups':['Developers','/developers']}", "{}", null)]
    [InlineData("{}", "{'sub':'18','email':'ann@shop.example','email_verified':true}", null)]
    public async Task A_person_is_known_by_a_verified_address_or_else_by_a_group(string token, string userInfo, string? caller)
    {
        var scene = await OidcScene.CreateAsync();
        scene.Users.Add(new() { Name = "kim", Oidc = "kim@shop.example" });
        scene.Provider.Claims.Remove("email");
        scene.Provider.Claims.Remove("email_verified");
        Merge(token, scene.Provider.Claims);
        Merge(userInfo, scene.Provider.UserInfo);

        var call = await scene.TryLogInAsync();

        Assert.Equal(caller is null ? 403 : 200, call.Status);
        Assert.Equal(caller, caller is null ? null : scene.Find(OidcScene.Read(call).Credentials!)?.CallerName);
    }

    [Fact]
    public async Task A_person_in_two_groups_chooses_and_cannot_choose_another_user()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Users.Add(new() { Name = "ops", Role = UserRole.Admin, OidcGroup = "operators" });
        scene.Become("bob@shop.example", "developers", "operators");

        var open = OidcScene.Read(await scene.TryLogInAsync());
        Assert.Equal(["dev", "ops"], open.Choices);
        Assert.Null(open.Credentials);
        Assert.Equal("ops", scene.Find(await scene.LogInAsync("ops"))?.Spec.Name);
        Assert.Equal((403, 403), ((await scene.TryLogInAsync("ann")).Status, (await scene.TryLogInAsync("ci")).Status));
        Assert.Equal(2, scene.Recorded.Count(call => call.IsRefused));
    }

    [Fact]
    public async Task An_expired_user_does_not_fall_back_to_a_group()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Users.Add(new() { Name = "bob", Oidc = "bob@shop.example", ExpiresAt = scene.Time.GetUtcNow() });
        scene.Become("bob@shop.example", "developers");
        Assert.Equal(403, (await scene.TryLogInAsync()).Status);
    }

    [Fact]
    public async Task The_code_is_redeemed_with_the_verifier_and_the_secret_which_no_client_sees()
    {
        var scene = await OidcScene.CreateAsync();
        var data = Convert.ToBase64String("hunter2\n"u8);
        await scene.Users.AdminAsync("POST", "/secrets/create", $"{{'Name':'sso','Data':'{data}'}}");
        Assert.Null(scene.Configure(OidcScene.Config with { Secret = "sso" }));

        var start = await scene.StartAsync(new() { Port = 4711 });
        await scene.SendAsync("/finish", new LoginGrant { Code = "code", Verifier = start.Verifier });

        var (query, form) = (QueryHelpers.ParseQuery(new Uri(start.Url).Query), scene.Provider.Form);
        Assert.Equal("S256", query["code_challenge_method"]);
        Assert.Equal(OidcProvider.Challenge(form["code_verifier"]), query["code_challenge"]);
        Assert.Equal(("https://orch.example/oidc/callback", "openid email profile groups"), (form["redirect_uri"], $"{query["scope"]}"));
        Assert.StartsWith("4711.", query["state"], StringComparison.Ordinal);
        Assert.Equal($"Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes("orch:hunter2"))}", form["Authorization"]);
        Assert.False(form.ContainsKey("client_secret") || start.Url.Contains("hunter2", StringComparison.Ordinal));
        Assert.Equal(400, (await scene.Users.SendAsync(null, "DELETE", "/secrets/sso")).Status);
    }

    [Theory]
    [InlineData(HttpStatusCode.BadRequest, "authorization_pending", 200, false)]
    [InlineData(HttpStatusCode.BadRequest, "slow_down", 200, true)]
    [InlineData(HttpStatusCode.BadRequest, "access_denied", 403, false)]
    [InlineData(HttpStatusCode.BadRequest, "expired_token", 403, false)]
    [InlineData(HttpStatusCode.Unauthorized, "invalid_client", 403, false)]
    [InlineData(HttpStatusCode.ServiceUnavailable, "temporarily_unavailable", 502, false)]
    public async Task A_device_gets_credentials_only_after_its_confirmation(HttpStatusCode status, string error, int expected, bool slows)
    {
        var scene = await OidcScene.CreateAsync();
        var start = await scene.StartAsync(new() { IsDevice = true });
        Assert.Equal(OidcProvider.Challenge(start.Verifier), scene.Provider.Form["code_challenge"]);
        var grant = new LoginGrant { Code = start.DeviceCode!, IsDevice = true, Verifier = start.Verifier };

        scene.Provider.TokenError = (status, error);
        var early = await scene.SendAsync("/finish", grant);
        Assert.Equal((expected, false), (early.Status, early.Json.TryGetProperty("Credentials", out _)));
        Assert.Equal(slows, expected == 200 && OidcScene.Read(early).IsTooFrequent);

        scene.Provider.TokenError = null;
        Assert.Equal("ann", OidcScene.Read(await scene.SendAsync("/finish", grant)).User);
    }

    [Theory]
    [InlineData("issuer", "https://login.example/{tenantid}/v2.0")]
    [InlineData("token_endpoint", "http://api.example/token")]
    [InlineData("authorization_endpoint", "javascript:alert(1)")]
    [InlineData("authorization_endpoint", null)]
    [InlineData("jwks_uri", "https://api.example/gone")]
    public async Task A_provider_with_a_wrong_description_is_not_used(string member, string? value)
    {
        var scene = await OidcScene.CreateAsync();
        scene.Provider.Discovery.Remove(member);
        if (value is not null)
            scene.Provider.Discovery[member] = value;
        Assert.Equal(502, (await scene.SendAsync("/start", new LoginRequest())).Status);
    }

    [Fact]
    public async Task A_provider_that_hangs_holds_a_bounded_number_of_logins_for_a_bounded_time()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Provider.Hangs = true;
        var waiting = Enumerable.Range(0, OidcApi.MaxCalls).Select(_ => scene.SendAsync("/start", new LoginRequest())).ToList();
        Assert.Equal(503, (await scene.SendAsync("/start", new LoginRequest())).Status);

        scene.Time.Advance(OidcProvider.CallTimeout);
        Assert.All(await Task.WhenAll(waiting), call => Assert.Equal(504, call.Status));
        scene.Provider.Hangs = false;
        Assert.NotNull(scene.Find(await scene.LogInAsync()));
    }

    [Fact]
    public async Task A_cluster_without_a_leader_uses_up_no_code()
    {
        var scene = await OidcScene.CreateAsync();
        Assert.Equal(503, (await scene.TryLogInAsync(meanwhile: () => scene.Users.Node.HasLeader = false)).Status);
        Assert.Empty(scene.Provider.Form);
    }

    private static void Merge(string json, JsonObject into)
    {
        foreach (var (name, value) in JsonNode.Parse(json.Replace('\'', '"'))!.AsObject())
            into[name] = value?.DeepClone();
    }
}
