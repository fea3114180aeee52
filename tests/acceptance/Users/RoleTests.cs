namespace Orchestrator.Tests.Acceptance.Users;

/// <summary>The roles of users, with orch and the stock docker client outside of a cluster of two managers.</summary>
public sealed class RoleTests
{
    [Fact]
    public async Task A_deployer_and_a_viewer_can_do_their_work_and_no_more_until_they_are_removed()
    {
        StockClient.Require();
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(2, "--managers", "2");
        var users = await UserClients.CreateAsync(lab, work);

        await NoRouteShowsAnotherStackAsync(users);
        await DeployerWorksAsync(users);
        await HostsAreRefusedAsync(users);
        await OtherStackIsRefusedAsync(users);
        await ViewerSeesNoValuesAsync(users);
        await DashboardKeepsTheRoleAsync(users);
        await GrantShowsAnotherStackAsToAViewerAsync(users);
        await users.Admin.ShowsAsync("events --audit", @"container exec shop_web\.1 \(address=[0-9.]+, by=user:ci[^\n]*shop_web\.1\.\w{25}");
        await users.Admin.ShowsAsync("events --audit --filter user=ci --filter stack=shop", "container exec .*, command=.*, stack=shop");
        await users.Admin.ShowsAsync("events --audit", "refuse DELETE [^ ]*/services/bank_web");
        await users.Admin.ShowsAsync("user ls", "ago from [0-9.]+");
        await PermittedReadsAreNoRefusalsAsync(users);
        await RemovalEndsAllAccessAsync(users);
    }

    private static async Task PermittedReadsAreNoRefusalsAsync(UserClients users)
    {
        var reader = (users with { DeployerToken = await users.Admin.RunAsync("user create reader --role deployer --stack shop") }).Deployer;
        foreach (var command in (string[])["volume ls", "service ls", "stack ls", "route ls", "node ls"])
            await reader.RunAsync(command);
        await reader.RefusedAsync("user ls", "needs an admin");
        var records = await users.Admin.EventuallyAsync("events --audit --filter user=reader", "/orch/users");
        Assert.Single(records.Split('\n'));
        await users.Admin.RunAsync("user rm reader");
    }

    private static async Task NoRouteShowsAnotherStackAsync(UserClients users)
    {
        var (deployer, viewer) = (await users.ReadEverythingAsync(users.DeployerToken), await users.ReadEverythingAsync(users.ViewerToken));
        Assert.Contains("banker", viewer, StringComparison.Ordinal);
        Assert.DoesNotMatch("hunter2|aHVudGVyM", viewer);
        Assert.DoesNotMatch(@"hunter2|aHVudGVyM|banker|bank\.example", deployer);
    }

    private static async Task DeployerWorksAsync(UserClients users)
    {
        var (orch, docker) = (users.Deployer, users.Docker);
        await docker.ShowsAsync("stack deploy --detach=false -c stack.yml shop", "shop_web");
        await orch.RunAsync("stack deploy --detach=false -c stack.yml shop");
        await users.DeployerAtSecondManager.ShowsAsync("user whoami", "deployer");
        await docker.ShowsAsync("exec shop_web.1 cat /run/secrets/key", "hunter2");
        await docker.EventuallyAsync("service logs shop_web", @"\| up");
        await docker.ShowsAsync("inspect shop_web", "PASSWORD=hunter2");
        await docker.ShowsAsync("build -t shop_app app", "shop_app");
        await orch.RunAsync($"build -t {users.Registry}/shop/app:1 app");
        await orch.ShowsAsync($"push {users.Registry}/shop/app:1", "digest");
        Assert.Equal("202", await users.UploadAsync(await orch.RunAsync("user registry-token"), "shop/app"));
        Assert.Equal("401", await users.UploadAsync(users.DeployerToken, "shop/app"));
    }

    private static async Task HostsAreRefusedAsync(UserClients users)
    {
        await users.DeployRefusedAsync("bind:/", "volumes: ['/:/host']");
        await users.DeployRefusedAsync("bind-ro:/run/orch/orch.sock", "volumes: ['/run/orch/orch.sock:/s:ro']");
        await users.DeployRefusedAsync(
            "volume-drivers", "volumes: ['v:/v']", "volumes: {v: {driver_opts: {type: none, o: bind, device: /}}}");
        await users.DeployRefusedAsync("device:/dev/zero", "devices: [/dev/zero]");
        await users.DeployRefusedAsync("privileged", "privileged: true");
        await users.DeployRefusedAsync("CAP_SYS_ADMIN", "cap_add: [SYS_ADMIN]");
        await users.DeployRefusedAsync("security-options", "security_opt: ['seccomp:unconfined']");
        await users.DeployRefusedAsync("host-namespaces", "pid: host");
        await users.DeployRefusedAsync("network:host", "network_mode: host");
        await users.DeployRefusedAsync("sysctl:", "sysctls: {net.ipv4.ip_forward: 1}");
        await users.DeployRefusedAsync("log-driver:journald", "logging: {driver: journald}");
        await users.DeployRefusedAsync("port:22", "ports: ['22:22']");
        await users.Docker.RefusedAsync("run busybox true", "needs an admin");
        await users.Docker.RefusedAsync("exec --privileged shop_web.1 true", "privileged");
        await users.Docker.RefusedAsync("volume create shop_v", "needs an admin");
        await users.Docker.RefusedAsync("network create shop_n", "only an admin");
        await users.Docker.RefusedAsync("node update --availability drain host2", "needs an admin");
        await users.Deployer.RefusedAsync("swarm join-token manager", "not an admin");
        await users.Deployer.RefusedAsync("user create root2 --role admin", "needs an admin");
        await users.BuildRefusedAsync("network:host", "RUN true", "--network host");
        await users.BuildRefusedAsync("remote-sources", "ADD http://127.0.0.1:8099/ /x");
    }

    private static async Task OtherStackIsRefusedAsync(UserClients users)
    {
        var (orch, docker) = (users.Deployer, users.Docker);
        string[] lists =
            ["service ls", "network ls", "secret ls", "config ls", "volume ls", "route ls", "stack ls", "images", "ps", "node ps host2"];
        foreach (var list in lists)
            await LacksAsync(orch, list, @"\bbank[_. ]");
        await orch.RefusedAsync("stack deploy -c stack.yml bank", "may not use stack bank");
        await docker.RefusedAsync("service rm bank_web", "not found");
        await docker.RefusedAsync("service logs bank_web", "no such");
        await docker.RefusedAsync("exec bank_web.1 true", "No such container");
        await docker.RefusedAsync("tag bank_app shop_copy", "image:bank_app");
        await orch.RefusedAsync("cp bank_web.1:/run/secrets/key copy", "No such container");
        await orch.RefusedAsync("service create --name bank_x --label com.docker.stack.namespace=shop busybox", "belongs to stack bank");
        await orch.RefusedAsync("service create --name shop_x --label com.docker.stack.namespace=bank busybox", "must be part of");
        await orch.RefusedAsync("service create --name shop_x --label com.docker.stack.namespace=shop bank_app", "image:bank_app");
        await users.DeployRefusedAsync("network:bank_default", "networks: [n]", "networks: {n: {external: true, name: bank_default}}");
        await users.DeployRefusedAsync("secret:bank_key", "secrets: [s]", "secrets: {s: {external: true, name: bank_key}}");
        await users.DeployRefusedAsync("config:bank_conf", "configs: [c]", "configs: {c: {external: true, name: bank_conf}}");
        await users.DeployRefusedAsync("volume:bank_data", "volumes: ['v:/v']", "volumes: {v: {name: bank_data}}");
        await users.DeployRefusedAsync("volume:bank_data", "volumes: ['v:/v']", "volumes: {v: {name: bank_data, external: true}}");
        await users.DeployRefusedAsync("not on any node", "volumes: ['v:/v']", "volumes: {v: {name: shop_typo, external: true}}");
        await users.DeployRefusedAsync(
            "route:bank.example", "deploy: {labels: {orch.routes: 'http://bank.example/login', orch.routes.port: '80'}}");
        await users.BuildRefusedAsync("image:bank_app", "COPY --from=bank_app /built /x");
        await users.BuildRefusedAsync("build:bank_app", "", "-t bank_app");
        Assert.Equal("403", await users.UploadAsync(await orch.RunAsync("user registry-token"), "bank/app"));
    }

    private static async Task ViewerSeesNoValuesAsync(UserClients users)
    {
        await LacksAsync(users.Viewer, "service inspect bank_web", "hunter2");
        await LacksAsync(users.Viewer, "inspect bank_web.1", "hunter2");
        await LacksAsync(users.Viewer, "stack history bank", "hunter2");
        await LacksAsync(users.Viewer, "events --since 1h --until 0s", "hunter2");
        await LacksAsync(users.Viewer, "config inspect --pretty bank_conf", "hunter2");
        await users.Viewer.RefusedAsync("exec bank_web.1 true", "is a viewer");
        await users.Viewer.RefusedAsync("cp bank_web.1:/run/secrets/key copy", "is a viewer");
        await users.Viewer.RefusedAsync("swarm unlock-key", "is a viewer");
        Assert.Equal("401", await users.UploadAsync(users.ViewerToken, "shop/app"));
    }

    private static async Task DashboardKeepsTheRoleAsync(UserClients users)
    {
        const string Address = "127.0.0.1:8099";
        await using var dashboard = users.Admin.Start($"dashboard --users --listen {Address}");
        var browser = users.Outside.With("curl -sS -b cookies -c cookies");
        await browser.EventuallyAsync($"--data-binary {users.ViewerToken} {Address}/login");
        await browser.ShowsAsync($"{Address}/own/session", "\"Role\":\"viewer\"");
        await browser.ShowsAsync($"{Address}/own/stacks/bank/file", @"\(hidden\)");
        await browser.ShowsAsync($"-X DELETE {Address}/api/services/bank_web", "is a viewer");
    }

    private static async Task GrantShowsAnotherStackAsToAViewerAsync(UserClients users)
    {
        await users.Admin.RunAsync("user update ci --grant-add view:bank");
        await users.Docker.ShowsAsync("inspect bank_web.1", @"PASSWORD=\(hidden\)");
        await users.Docker.ShowsAsync("inspect shop_web.1", "PASSWORD=hunter2");
        await users.Docker.ShowsAsync("service logs bank_web", @"\| up");
        await users.Docker.RefusedAsync("exec bank_web.1 true", "may only view stack bank");
        await users.Deployer.RefusedAsync("cp bank_web.1:/run/secrets/key copy", "may only view stack bank");
        await users.Deployer.RefusedAsync("stack deploy -c stack.yml bank", "may only view stack bank");
        await users.Admin.RunAsync("stack env set bank REPLICAS=1");
        await users.Deployer.WithInput("services: {web: {image: busybox, deploy: {replicas: '${REPLICAS}'}}}")
            .RefusedAsync("stack deploy -c - bank", "may only view stack bank");
        await users.Admin.RunAsync("stack env rm bank REPLICAS");

        // The deployer's own stack has the same password.
        var token = await users.Admin.RunAsync("user create dev --role deployer --stack other --grant view:bank");
        var everything = await users.ReadEverythingAsync(token);
        Assert.Contains("banker", everything, StringComparison.Ordinal);
        Assert.DoesNotMatch("hunter2|aHVudGVyM|shop_web", everything);
        await users.Admin.RunAsync("user rm dev");
    }

    private static async Task RemovalEndsAllAccessAsync(UserClients users)
    {
        await using var logs = users.DeployerAtSecondManager.Start("service logs -f shop_web");
        await using var events = users.Docker.Start("events --since 1h");
        await using var exec = users.Docker.Start("exec shop_web.1 sh -c 'echo entered; sleep 3600'");
        await Task.WhenAll(logs.PrintsAsync("| up"), events.PrintsAsync("shop_web"), exec.PrintsAsync("entered"));

        await users.Admin.RunAsync("user rm ci");
        await Task.WhenAll(logs.EndsAsync(), events.EndsAsync(), exec.EndsAsync());
        await users.Deployer.RefusedAsync("service ls", "was removed");
        await users.Docker.RefusedAsync("service ls", "was removed");

        // The port closes with the last user.
        await users.Admin.RunAsync("user rm eve");
        await Wait.UntilAsync(() => users.Viewer.RefusedAsync("service ls", "Cannot connect"));
    }

    private static async Task LacksAsync(CommandRunner user, string line, string pattern)
    {
        var result = (await user.TryAsync(line)).Succeeded();
        Assert.DoesNotMatch(pattern, result.Output + result.Error);
    }
}
