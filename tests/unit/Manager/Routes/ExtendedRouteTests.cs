using Orchestrator.Manager.Routes.Problems;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Dispatch;
using Orchestrator.Tests.Unit.Manager.Users;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>Forward authentication, maintenance, and the proxies' later settings in the control plane.</summary>
public sealed class ExtendedRouteTests
{
    private const string Auth = $"{{'Name':'shop_auth','Labels':{{{Shop}}},'TaskTemplate':{{'ContainerSpec':{{'Image':'auth:1'}}}}}}";
    private const string Maintenance = "/orch/stacks/shop/maintenance";

    [Fact]
    public async Task A_server_without_routes_gets_backends_and_its_removal_withholds_the_routes_that_ask_it()
    {
        var scene = await CreateAsync();
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack($"{Asking("shop_auth")},{Auth}"));
        scene.Run();
        var server = scene.State.ServiceIndex.Named("shop_auth")!.Id;

        var table = new DispatchScene(scene.Scene);
        table.Synchronize();
        Assert.Single(table[1].Proxy.Backends.Single(backends => backends.ServiceId == server).Backends);
        Assert.Equal(server.Value, Assert.Single(Served(scene.State).Extended).ForwardAuth!.Service);
        Assert.Equal((0, 0), (Served(scene.State).Routes.Count, Served(scene.State).Withheld.Count));
        Assert.Equal(server.Value, Served(await RestoreAsync(scene.State)).Extended[0].ForwardAuth!.Service);

        await scene.SucceedAsync("ci", "DELETE", "/services/shop_auth");
        Assert.Equal((0, 1), (Served(scene.State).Extended.Count, Served(scene.State).Withheld.Count));
        Assert.False(scene.State.RouteIndex.Forwards(server));
    }

    [Theory]
    [InlineData("false", "auth:9091")]
    [InlineData("true", null)]
    public async Task The_proxies_send_the_server_its_own_name_unless_the_route_preserves_the_host(string preserves, string? host)
    {
        var scene = await CreateAsync();
        var asking = Asking("shop_auth").Replace("'shop_auth'", $"'shop_auth','PreserveHost':{preserves}", StringComparison.Ordinal);
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack($"{asking},{Auth}"));
        Assert.Equal(host, Assert.Single(Served(scene.State).Extended).ForwardAuth!.Host);
    }

    [Fact]
    public async Task A_server_at_zero_replicas_is_a_problem_of_the_routes_that_ask_it()
    {
        var scene = await CreateAsync();
        var idle = Auth[..^1] + ",'Mode':{'Replicated':{'Replicas':0}}}";
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack($"{Asking("shop_auth")},{idle}"));

        var asking = scene.State.RouteIndex.ByService.Values.Single(service => service.Name == "shop_web");
        Assert.Equal("RouteUnreachable", Assert.Single(RouteProblems.Describe(scene.State, asking, 1)).Problem?.Code);
    }

    [Fact]
    public async Task A_deployer_needs_a_grant_to_ask_a_service_of_another_stack_whether_it_exists_or_not()
    {
        var scene = await CreateAsync();
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(Asking("bank_db")), "auth:bank_db");
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(Asking("bank_later")), "auth:bank_later");

        scene = await CreateAsync("auth:bank_db");
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Asking("bank_db")));
        Assert.Single(Served(scene.State).Extended);
    }

    [Fact]
    public async Task A_label_names_a_server_on_its_own_networks_and_a_deployer_cannot_take_that_name()
    {
        var scene = await CreateAsync();
        Update(scene, new() { Proxy = new() { TraefikLabels = true } });
        await scene.AdminAsync("POST", "/services/create", """
            {'Name':'wiki','TaskTemplate':{'ContainerSpec':{'Image':'wiki:1'},'Networks':[{'Target':'bank_net'}]},
             'Labels':{'traefik.enable':'true',
             'traefik.http.routers.a.rule':'Host(`wiki.test`)','traefik.http.routers.a.middlewares':'m',
             'traefik.http.middlewares.m.forwardauth.address':'http://db:9091/'}}
            """);
        Assert.Equal(scene.State.ServiceIndex.Named("bank_db")!.Id.Value, Served(scene.State, "wiki").Extended[0].ForwardAuth!.Service);

        var rival = Service(task: "'Networks':[{'Target':'shop_net','Aliases':['db']}]");
        await scene.SucceedAsync(
            "ci", "PUT", "/orch/stacks/shop", $"{{'Networks':[{{'Name':'shop_net','Labels':{{{Shop}}}}}],'Services':[{rival}]}}");
        Assert.Equal(scene.State.ServiceIndex.Named("bank_db")!.Id.Value, Served(scene.State, "wiki").Extended[0].ForwardAuth!.Service);
        await scene.AdminAsync("DELETE", "/services/bank_db", null);
        Assert.Empty(Served(scene.State, "wiki").Extended);
    }

    [Fact]
    public async Task A_label_names_a_server_by_the_URL_of_its_route_unless_that_route_has_a_guard()
    {
        var scene = await CreateAsync();
        scene.Do(new RemoveUser(scene.User("ci").Id) { At = scene.Scene.Now }); // a deployer's stack lends no host name
        Update(scene, new() { Proxy = new() { TraefikLabels = true } });
        await scene.AdminAsync("POST", "/services/create", """
            {'Name':'wiki','TaskTemplate':{'ContainerSpec':{'Image':'wiki:1'}},'Labels':{'traefik.enable':'true',
             'traefik.http.routers.a.rule':'Host(`wiki.test`)','traefik.http.routers.a.middlewares':'m',
             'traefik.http.middlewares.m.forwardauth.address':'https://login.test/verify'}}
            """);
        foreach (var port in new[] { 4180, 9091 })
        {
            await DeployAsync($"'Port':{port}");
            foreach (var state in new[] { scene.State, await RestoreAsync(scene.State) })
            {
                var auth = Assert.Single(Served(state, "wiki").Extended).ForwardAuth!;
                Assert.Equal(
                    (state.ServiceIndex.Named("shop_web")!.Id.Value, "login.test", port, "/verify", default(BackendProtocol)),
                    (auth.Service, auth.Host, auth.Port, auth.Path, auth.Protocol));
            }
        }

        await DeployAsync("'Allow':['10.0.0.0/8']");
        Assert.Empty(Served(scene.State, "wiki").Extended);

        Task DeployAsync(string option) => scene.AdminAsync(
            "PUT", "/orch/stacks/shop", Stack(Service(service: $"'Orch':{{'Routes':[{{'Host':'login.test',{option}}}]}}")));
    }

    [Fact]
    public async Task An_error_page_is_a_config_that_must_exist_and_reaches_the_proxies_with_each_change()
    {
        var (scene, site) = (await CreateAsync(), Service(service: "'Orch':{'Routes':[{'Host':'shop.test','ErrorPage':'shop_page'}]}"));
        await scene.RefusedAsync("PUT", "/orch/stacks/shop", Stack(site), "there is no config shop_page", 400);
        var table = new DispatchScene(scene.Scene);
        _ = table[1];
        foreach (var (data, page) in new[] { ("b25l", "one"), ("dHdv", "two") })
        {
            var config = $"{{'Name':'shop_page','Labels':{{{Shop}}},'Data':'{data}'}}";
            await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", $"{{'Configs':[{config}],'Services':[{site}]}}");
            table.Synchronize();
            Assert.Equal(page, table[1].Proxy.Routes.Single(routes => routes.ServiceName == "shop_web").ErrorPages!["shop_page"]);
        }

        await scene.RefusedAsync("DELETE", "/configs/shop_page", null, "shop_web", 400);
    }

    [Fact]
    public async Task A_user_who_cannot_log_in_is_named_to_the_deployer()
    {
        var (scene, data) = (await CreateAsync(), Convert.ToBase64String("ann:$6$salt$hash\n"u8));
        var site = Service(service: "'Orch':{'Routes':[{'Host':'shop.test','BasicAuth':{'Secret':'shop_users'}}]}");
        var secret = $"{{'Name':'shop_users','Labels':{{{Shop}}},'Data':'{data}'}}";

        var deploy = await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", $"{{'Secrets':[{secret}],'Services':[{site}]}}");

        Assert.Contains("user ann cannot log in", deploy.Text, StringComparison.Ordinal);
        var routed = scene.State.RouteIndex.ByService.Values.Single(service => service.Name == "shop_web");
        Assert.Equal("RouteUserLockedOut", Assert.Single(RouteProblems.Describe(scene.State, routed, 1)).Problem?.Code);
    }

    [Fact]
    public async Task Maintenance_lasts_through_deploys_and_snapshots_and_ends_with_its_stack()
    {
        var (scene, site) = (await CreateAsync(), "'Orch':{'Routes':[{'Host':'shop.test'}]}");
        await scene.RefusedAsync("POST", Maintenance, null, "stack shop not found", 404);
        await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service(service: site)));
        var table = new DispatchScene(scene.Scene);
        bool IsSent()
        {
            _ = table[1];
            table.Synchronize();
            return table[1].Proxy.Routes.Single(routes => routes.ServiceName == "shop_web").IsInMaintenance;
        }

        Assert.False(IsSent());
        Assert.Equal(403, (await scene.SendAsync("eu", "POST", Maintenance)).Status);
        await scene.SucceedAsync("ci", "POST", Maintenance);
        Assert.True(IsSent());
        var deploy = await scene.SucceedAsync("ci", "PUT", "/orch/stacks/shop", Stack(Service(service: site, image: "web:2")));
        Assert.Contains("orch stack maintenance off shop", deploy.Text, StringComparison.Ordinal);
        Assert.True(Served(await RestoreAsync(scene.State)).IsInMaintenance);
        await scene.SucceedAsync("ci", "DELETE", Maintenance);
        Assert.False(IsSent());

        await scene.SucceedAsync("ci", "POST", Maintenance);
        await scene.SucceedAsync("ci", "DELETE", "/orch/stacks/shop");
        Assert.Empty(scene.State.Maintenances);
    }

    [Fact]
    public async Task Later_settings_outlast_an_older_client_and_keep_their_secrets()
    {
        var (scene, authority) = (await CreateAsync(), new AcmeConfig { Directory = "https://ca.example/" });
        await scene.AdminAsync("POST", "/secrets/create", "{'Name':'eab','Data':'YUdWc2JHOA=='}");
        Update(scene, new()
        {
            Proxy = new() { AccessLog = true, DefaultCertificate = ProxyConfig.SelfSigned },
            Acme = authority with { DnsProvider = "ovh", EabKeyId = "kid", EabKey = "eab" },
        });

        Update(scene, new() { Proxy = new() { HttpPort = 81 }, Acme = authority with { Email = "a@b.example" } });

        var spec = scene.State.Swarm!.Spec;
        Assert.Equal((true, "self-signed", "ovh", "eab"),
            (spec.Proxy!.AccessLog, spec.Proxy.DefaultCertificate, spec.Acme!.DnsProvider, spec.Acme.EabKey));
        Assert.Contains("in use by the orders", (await scene.SendAsync(null, "DELETE", "/secrets/eab")).Text, StringComparison.Ordinal);
        Update(scene,
            new() { Proxy = new() { AccessLog = false, DefaultCertificate = "" }, Acme = new() { Directory = "https://b.example/" } });
        spec = scene.State.Swarm!.Spec;
        Assert.Equal(
            (null, null, "ovh", null), (spec.Proxy!.AccessLog, spec.Proxy.DefaultCertificate, spec.Acme!.DnsProvider, spec.Acme.EabKey));
    }

    [Fact]
    public async Task Settings_whose_secrets_cannot_be_used_are_refused_together_and_without_their_values()
    {
        var scene = await CreateAsync();
        var refusal = scene.Propose(new UpdateSwarm(scene.State.Swarm!.Version.Index, new()
        {
            Proxy = new() { DefaultCertificate = "bank_key" },
            Acme = new() { Directory = "https://ca.example/", DnsProvider = "ovh", DnsEnv = "bank_key", EabKeyId = "a",
                EabKey = "swordfish" },
        }) { At = scene.Scene.Now }).Refusal!;

        Assert.Equal(["Proxy.DefaultCertificate", "Acme.DnsEnv", "Acme.EabKey"], refusal.Problems.Select(problem => problem.Where));
        Assert.DoesNotContain("swordfish", string.Concat(refusal.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_labels_that_an_older_manager_does_not_understand_make_no_claim_until_it_is_upgraded()
    {
        var scene = new Scene(swarm: new() { Id = "swarm", Spec = new() { Proxy = new() { TraefikLabels = true } } });
        var labels = new Dictionary<string, string> { ["traefik.http.routers.a.rule"] = "Host(`a.test`) && Method(`GET`)" };
        scene.Create(Scene.Spec("web") with { Labels = labels });
        var manager = scene.State.NodeIndex.Managers.Values.Single();
        ClusterState With(ClusterState state, string release) => state with
        {
            Nodes = state.Nodes.SetItem(manager.Id, manager with { Description = new() { Engine = new() { EngineVersion = release } } }),
        };

        var mixed = With(scene.State, "0.11.0");

        Assert.Equal((true, false), (mixed.RouteIndex.IsEmpty, With(mixed, "0.12.0").RouteIndex.IsEmpty));
    }

    private static string Asking(string server) =>
        Service(service: $"'Orch':{{'Routes':[{{'Host':'shop.test','ForwardAuth':{{'Service':'{server}','Port':9091}}}}]}}");

    private static ServiceRoutes Served(ClusterState state, string service = "shop_web") =>
        ServedRoutes.From(state, state.RouteIndex.ByService[state.ServiceIndex.Named(service)!.Id]);

    private static void Update(UserScene scene, SwarmSpec spec) =>
        Assert.Null(scene.Propose(new UpdateSwarm(scene.State.Swarm!.Version.Index, spec) { At = scene.Scene.Now }).Refusal);

    private static async Task<ClusterState> RestoreAsync(ClusterState state)
    {
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(state).SelectMany(line => line)]);
        return await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken);
    }
}
