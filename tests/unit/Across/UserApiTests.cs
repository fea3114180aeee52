using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Tests.Unit.Across;

public sealed class UserApiTests
{
    [Fact]
    public async Task Credentials_are_valid_until_they_are_rotated_and_the_state_holds_only_their_hashes()
    {
        var scene = await UserScene.CreateAsync();
        var first = Read(await scene.AdminAsync("POST", "/orch/users/create", "{'Spec':{'Name':'ann','Role':'admin'}}"));
        Assert.Equal(("ann", "ann"), Find(scene, first));

        var second = Read(await scene.AdminAsync("POST", "/orch/users/ann/rotate"));
        Assert.Equal((null, null), Find(scene, first));
        Assert.Equal(("ann", "ann"), Find(scene, second));
        var stored = string.Concat(StateSnapshot.Lines(scene.State).Select(line => System.Text.Encoding.UTF8.GetString(line.ToArray())));
        Assert.DoesNotContain(second.Token[..30], stored, StringComparison.Ordinal);
        Assert.DoesNotContain("Hash", (await scene.AdminAsync("GET", "/orch/users")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/orch/users/create", "{'Spec':{'Name':'ann','Role':'admin'}}")]
    [InlineData("/orch/users/eve/rotate", "{'Hosts':['orch.example']}")]
    public async Task Credentials_are_sent_only_when_the_port_for_users_accepts_them(string path, string body)
    {
        var scene = await UserScene.CreateAsync();
        var awaitedIndex = new TaskCompletionSource<ulong>();
        var port = new TaskCompletionSource();
        scene.Node.WaitForUserPort = index =>
        {
            awaitedIndex.SetResult(index);
            return port.Task;
        };

        var call = scene.AdminAsync("POST", path, body);
        await Task.WhenAny(call, awaitedIndex.Task);
        Assert.False(call.IsCompleted);
        Assert.Equal(scene.State.Index, await awaitedIndex.Task);

        port.SetResult();
        Assert.NotEmpty(Read(await call).Token);
    }

    [Fact]
    public async Task A_wrong_user_is_refused_with_all_of_its_problems()
    {
        var call = await new UserScene().SendAsync(
            null, "POST", "/orch/users/create", "{'Spec':{'Name':'a b','Role':'deployer','Grants':['root']},'Hosts':['https://x']}");
        Assert.Equal(["Name", "Stacks", "Grants", "Hosts"], ModelJson.Read<ProblemsReply>(call.Bytes).Problems.Select(p => p.Where));
    }

    [Fact]
    public async Task A_user_that_expires_has_the_registry_until_then()
    {
        var scene = new UserScene();
        var past = await scene.SendAsync(null, "POST", "/orch/users/create", "{'Spec':{'Name':'ann','ExpiresAt':'1999-01-01T00:00:00Z'}}");
        Assert.Equal("ExpiresAt", Assert.Single(ModelJson.Read<ProblemsReply>(past.Bytes).Problems).Where);

        var end = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var token = Read(await scene.AdminAsync(
            "POST", "/orch/users/create", "{'Spec':{'Name':'ann','Role':'admin','ExpiresAt':'2100-01-01T00:00:00Z'}}")).Token;
        var tokens = UserRegistryTokens.List(scene.State).ToList();
        Assert.NotNull(AccessPlan.Find($"Bearer {token}", tokens, end.AddSeconds(-1)));
        Assert.Null(AccessPlan.Find($"Bearer {token}", tokens, end));
    }

    [Theory]
    [InlineData("bind:/srv/*")]
    [InlineData("bind:srv")]
    [InlineData("privileged:yes")]
    [InlineData("network")]
    [InlineData("network:a*b")]
    [InlineData("capability:FLY")]
    [InlineData("port:http")]
    [InlineData("image:nginx:1")]
    public void A_grant_that_would_not_mean_what_it_says_is_refused(string grant) =>
        Assert.NotNull(UserGrants.Check(UserGrants.Normalize(grant)));

    [Theory]
    [InlineData("capability:net_admin", "capability:CAP_NET_ADMIN", true)]
    [InlineData("image:docker.io/team/app", "image:team/app", true)]
    [InlineData("image:node1:5000/team/*", "image:node1:5000/team/app", true)]
    [InlineData("route:*.Shop.example", "route:www.shop.example", true)]
    [InlineData("route:*.shop.example", "route:myshop.example", false)]
    [InlineData("network:proxy", "network:proxy2", false)]
    public void A_grant_allows_what_it_names(string grant, string needed, bool isAllowed)
    {
        Assert.Null(UserGrants.Check(UserGrants.Normalize(grant)));
        Assert.Equal(isAllowed, UserGrants.Allow(new() { Grants = [UserGrants.Normalize(grant)] }, needed));
    }

    [Fact]
    public async Task The_audit_trail_names_who_changed_a_user_and_the_last_one_takes_the_keys_along()
    {
        var scene = new UserScene();
        scene.Add(new() { Name = "ann", Role = UserRole.Admin });
        await scene.SucceedAsync("ann", "DELETE", "/orch/users/ann");
        Assert.Contains(scene.State.Audit.Records, record => record is { By: "user:ann", Type: "user", Action: "remove", Name: "ann" });
        Assert.Null(scene.State.UserAuthority);
    }

    [Theory]
    [InlineData("ci", RegistryAccess.Push, "shop", true)]
    [InlineData("ci", RegistryAccess.Push, "shop/web", true)]
    [InlineData("ci", RegistryAccess.Pull, "shopping/web", false)]
    [InlineData("ci", RegistryAccess.Pull, "bank/db", false)]
    [InlineData("ci", RegistryAccess.Pull, "base/jdk", true)]
    [InlineData("ci", RegistryAccess.Push, "base/jdk", false)]
    [InlineData("eve", RegistryAccess.Pull, "shop/web", false)]
    public async Task The_registry_gives_a_user_the_repositories_of_its_stacks_and_grants(
        string user, RegistryAccess access, string repository, bool isAllowed)
    {
        var tokens = UserRegistryTokens.List((await UserScene.CreateAsync("image:node1:5000/base/*")).State).ToList();
        var token = tokens.Find(known => known.Id == $"user:{user}");
        Assert.Equal(isAllowed, token is not null && RegistryCaller.ForToken(token, tokens).May(access, repository));
    }

    [Theory]
    [InlineData("shop_web", true)]
    [InlineData("node1:5000/shop/web:2", true)]
    [InlineData("bank_db", false)]
    [InlineData("shop_eu_web", false)]
    [InlineData("nginx", false)]
    [InlineData("shop/web", false)]
    [InlineData("node1:5000/bank/db", false)]
    public async Task A_deployer_cannot_replace_an_image_that_is_not_named_after_its_stack(string name, bool isAllowed)
    {
        var scene = await UserScene.CreateAsync();
        Assert.Equal(isAllowed, UserAccess.Describe(scene.User("ci"), () => scene.State).RefuseImageName(name) is null);
    }

    [Theory]
    [InlineData("bank_data")]
    [InlineData("shop_eu_data")]
    [InlineData("data")]
    public async Task A_deployer_copies_files_only_in_the_volumes_of_its_stacks(string foreign)
    {
        var scene = await UserScene.CreateAsync();
        var user = scene.User("ci").Spec;
        Assert.Equal("shop", UserAccess.DemandVolume(scene.State, user, "shop_uploads"));
        Assert.Equal(403, Assert.Throws<ApiException>(() => UserAccess.DemandVolume(scene.State, user, foreign)).Status);
    }

    private static UserCredentials Read(Shared.Http.ApiCall call) => ModelJson.Read<UserCredentials>(call.Bytes);

    private static (string? ByToken, string? ByCertificate) Find(UserScene scene, UserCredentials credentials)
    {
        using var certificate = X509Certificate2.CreateFromPem(credentials.Certificate, credentials.Key);
        return (UserAccess.FindUser(scene.State, RegistryTokens.Hash(credentials.Token), isToken: true)?.Spec.Name,
            UserAccess.FindUser(scene.State, UserAccess.Hash(certificate), isToken: false)?.Spec.Name);
    }
}
