using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Oidc;

public sealed class SessionTests
{
    [Fact]
    public async Task A_session_has_a_token_and_a_certificate_for_12_hours_and_outlasts_a_snapshot()
    {
        var scene = await OidcScene.CreateAsync();
        var version = scene.Users.User("ann").Version;
        var credentials = await scene.LogInAsync();

        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(scene.Users.State).SelectMany(line => line)]);
        var state = await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken);
        using var certificate = X509Certificate2.CreateFromPem(credentials.Certificate, credentials.Key);
        var caller = UserAccess.FindUser(state, UserAccess.Hash(certificate), isToken: false)!;
        Assert.Equal((Scene.Start.AddHours(12), version), (caller.ValidUntil, caller.Version));
        Assert.Equal(caller.Session, scene.Find(credentials)!.Session);
    }

    [Theory]
    [InlineData("DELETE", "/orch/users/ann", null, false)]
    [InlineData("POST", "/orch/users/ann/rotate", null, false)]
    [InlineData("POST", "/orch/users/ann/update", "{'Name':'ann','Role':'admin','Oidc':'bob@shop.example'}", false)]
    [InlineData("POST", "/orch/users/ann/update", "{'Name':'ann','Role':'admin','Oidc':''}", false)]
    [InlineData("POST", "/orch/users/ann/update", "{'Name':'ann','Role':'viewer'}", true)]
    [InlineData("DELETE", "/orch/users/dev", null, true)]
    public async Task A_session_ends_with_its_user_or_address(string method, string path, string? body, bool lasts)
    {
        var scene = await OidcScene.CreateAsync();
        var credentials = await scene.LogInAsync();
        var reply = await scene.Users.AdminAsync(method, $"{path}?version={scene.Users.User("ann").Version.Index}", body);
        Assert.Equal((lasts, ""), (scene.Find(credentials) is not null, reply.Text));
    }

    [Fact]
    public async Task All_sessions_end_with_the_provider_and_stay_ended_but_outlast_a_stock_clients_update()
    {
        var scene = await OidcScene.CreateAsync();
        var credentials = await scene.LogInAsync();
        await scene.Users.AdminAsync("POST", $"/swarm/update?version={scene.Users.State.Swarm!.Version.Index}", "{}");
        Assert.NotNull(scene.Find(credentials));

        await scene.Users.AdminAsync("POST", $"/swarm/update?version={scene.Users.State.Swarm!.Version.Index}", "{'Oidc':{}}");
        Assert.Equal(404, (await scene.SendAsync("/start", new LoginRequest())).Status);
        Assert.Null(scene.Configure(OidcScene.Config));
        Assert.Null(scene.Find(credentials));
    }

    [Fact]
    public async Task A_final_slash_of_the_issuer_ends_no_session_and_a_users_extension_prolongs_none()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Users.Add(new() { Name = "bob", Oidc = "bob@shop.example", ExpiresAt = Scene.Start.AddHours(1) });
        scene.Become("bob@shop.example");
        var credentials = await scene.LogInAsync();

        Assert.Null(scene.Configure(OidcScene.Config with { Issuer = $"{FakeProvider.Issuer}/" }));
        await scene.Users.AdminAsync("POST", $"/orch/users/bob/update?version={scene.Users.User("bob").Version.Index}", "{'Name':'bob'}");
        Assert.Equal(Scene.Start.AddHours(1), scene.Find(credentials)?.ValidUntil);
    }

    [Fact]
    public async Task A_login_that_races_a_change_of_its_user_gets_no_session()
    {
        var scene = await OidcScene.CreateAsync();
        var ann = scene.Users.User("ann");
        scene.Users.Interleave = () =>
            scene.Users.Do(new UpdateUser(ann.Id, ann.Version.Index, ann.Spec with { Oidc = "bob@shop.example" }) { At = Scene.Start });
        Assert.Equal(409, (await scene.TryLogInAsync()).Status);
        Assert.Null(scene.Users.State.UserNamed("ann")!.Login.Sessions);
    }

    [Fact]
    public async Task A_user_of_the_provider_has_no_lasting_token_and_loses_the_one_that_it_had()
    {
        var users = (await OidcScene.CreateAsync()).Users;
        Assert.Empty((await users.AdminAsync("POST", "/orch/users/create", "{'Spec':{'Name':'kim','Oidc':'kim@shop.example'}}")).Bytes);
        var created = await users.AdminAsync("POST", "/orch/users/create", "{'Spec':{'Name':'bob','Role':'admin'}}");
        var hash = RegistryTokens.Hash(ModelJson.Read<UserCredentials>(created.Bytes).Token);

        foreach (var address in (string[])["bob@shop.example", ""])
        {
            var path = $"/orch/users/bob/update?version={users.User("bob").Version.Index}";
            await users.AdminAsync("POST", path, $"{{'Name':'bob','Role':'admin','Oidc':'{address}'}}");
            Assert.Null(UserAccess.FindUser(users.State, hash, isToken: true));
            Assert.DoesNotContain(UserRegistryTokens.List(users.State), token => token.Id == "user:bob");
        }
    }

    [Fact]
    public async Task One_members_logins_and_logout_leave_the_others_alone_and_take_bounded_space()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Become("bob@shop.example", "developers");
        var bob = await scene.LogInAsync();
        scene.Become("kim@shop.example", "developers");
        List<UserCredentials> kim = [];
        for (var count = 0; count <= SessionSteps.MaxOfPerson; count++)
            kim.Add(await scene.LogInAsync());
        await new UserLogouts(() => scene.Users.Node, scene.Time)
            .AddAsync(kim[^1].Token, new("cookie", default), TestContext.Current.CancellationToken);

        Assert.Equal([true, false, true, false], new[] { bob, kim[0], kim[1], kim[^1] }.Select(one => scene.Find(one) is not null));
        scene.Time.Advance(UserSession.Lifetime);
        await scene.LogInAsync();
        Assert.Single(scene.Users.State.UserNamed("dev")!.Login.Sessions!);
    }

    [Fact]
    public async Task A_members_registry_password_is_its_own_and_ends_with_its_session()
    {
        var scene = await OidcScene.CreateAsync();
        scene.Become("bob@shop.example", "developers");
        var bob = scene.Find(await scene.LogInAsync())!;
        scene.Become("kim@shop.example", "developers");
        await scene.LogInAsync();

        var hash = RegistryTokens.Hash(UserRegistryTokens.Derive(scene.Users.State, bob));
        var tokens = UserRegistryTokens.List(scene.Users.State).Where(token => token.Hash == hash);
        Assert.Equal([(bob.CallerName, bob.ValidUntil)], tokens.Select(token => (token.Id, token.ExpiresAt)).Distinct());
    }

    [Theory]
    [InlineData("dev", 2)]
    [InlineData("bob@shop.example", 1)]
    [InlineData("dev/bob@shop.example", 1)]
    [InlineData("ann@shop.example", 1)]
    [InlineData("shop.example", 0)]
    public async Task The_audit_log_finds_a_login_by_its_user_and_by_its_person(string name, int expected)
    {
        var scene = await OidcScene.CreateAsync();
        foreach (var address in (string[])["ann@shop.example", "bob@shop.example", "kim@shop.example"])
        {
            scene.Become(address, "developers");
            await scene.LogInAsync();
        }

        var log = await scene.Users.AdminAsync("GET", $"/orch/audit?filters={{\"user\":[\"{name}\"],\"event\":[\"login\"]}}");
        Assert.Equal(expected, log.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact]
    public async Task The_audit_log_says_who_may_now_log_in_and_with_which_rights()
    {
        var users = (await OidcScene.CreateAsync()).Users;
        var ann = users.User("ann");
        var spec = ann.Spec with { Role = UserRole.Viewer, OidcGroup = "all" };
        users.Do(new UpdateUser(ann.Id, ann.Version.Index, spec) { At = Scene.Start, By = "root" });
        Assert.Equal("+role viewer +oidc-group all -role admin", users.State.Audit.Records.Last().Detail);
    }

    [Fact]
    public void Refused_strangers_push_no_users_record_out_of_the_audit_log()
    {
        AuditRecord Record(string by, string action) => new(1, Scene.Start, by, "user", action, "id", "name");
        var strangers = Enumerable.Range(0, AuditTrail.Capacity)
            .Select(number => Record($"oidc:{number}@mail.example", AuditRecord.Refuse));
        var trail = strangers.Prepend(Record("user:ann", "login")).Prepend(Record("user:ann", "create"))
            .Aggregate(AuditTrail.Empty, (all, record) => all.Add(record));
        Assert.Equal(2, trail.Records.Count(record => record.By == "user:ann"));
    }

    [Fact]
    public async Task A_members_changes_count_as_those_of_a_deployer()
    {
        var scene = await OidcScene.CreateAsync();
        Assert.Equal("dev", SpecAuthors.FindDeployer(scene.Users.State, "user:dev/bob@shop.example")?.Name);
        Assert.Null(SpecAuthors.FindDeployer(scene.Users.State, "dev"));
    }

    [Fact]
    public async Task Settings_and_users_with_which_nobody_could_log_in_are_refused()
    {
        var scene = await OidcScene.CreateAsync();
        var wrong = new OidcConfig { Issuer = "http://id.example", Secret = "missing", TrustedRoots = "none" };
        Assert.Equal(
            ["Oidc.Issuer", "Oidc.Client", "Oidc.TrustedRoots", "Oidc", "Oidc.Secret"],
            scene.Configure(wrong, dashboard: "")!.Problems.Select(problem => problem.Where));
        foreach (var (users, member) in new[] { (scene.Users, "'Oidc':'*@shop.example'"), (new UserScene(), "'OidcGroup':'g'") })
            Assert.Equal(400, (await users.SendAsync(null, "POST", "/orch/users/create", $"{{'Spec':{{'Name':'a',{member}}}}}")).Status);
    }

    [Fact]
    public void Single_sign_on_waits_for_the_upgrade_of_every_manager()
    {
        var users = new UserScene();
        var (node, swarm) = (Scene.NodeOf(2, NodeRole.Manager), users.State.Swarm!);
        var old = node with { Description = node.Description! with { Engine = new() { EngineVersion = "0.15.0" } } };
        users.Do(new JoinNode(old) { At = Scene.Start });
        var spec = swarm.Spec with { Oidc = OidcScene.Config, Proxy = new() { Dashboard = "orch.example" } };
        var refusal = users.Propose(new UpdateSwarm(swarm.Version.Index, spec) { At = Scene.Start }).Refusal;
        Assert.Equal("Oidc.Issuer", Assert.Single(refusal!.Problems).Where);
    }
}
