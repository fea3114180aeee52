namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>Services that need one host: for a node's path, a common network or the engine's socket.</summary>
public sealed class OneHostTests
{
    [Fact]
    public async Task A_path_of_a_node_keeps_its_users_there_until_it_is_made_a_volume()
    {
        await using var lab = await AppTasks.UpAsync();
        using var app = new AppFolder(lab, Compose("/run/appdata:/data"));
        await lab.ScriptAsync("host3", "mkdir /run/appdata; echo rows >/run/appdata/db");
        await app.DeployAsync("Path /run/appdata is /run/appdata of one node");
        Assert.Equal("host3", await lab.OneHostAsync(2));
        await app.Orch.RunAsync("node update --availability drain host3");
        await Wait.UntilAsync(() => app.Orch.RefusedAsync("problems", "the path /run/appdata is on node host3"));
        Assert.Matches("/run/appdata +path +app_path-run-appdata +host3 +unknown ", await app.Orch.RunAsync("stack mounts app"));
        Assert.Empty(await lab.Orch("host3").RunAsync("volume ls --quiet"));

        await app.Orch.RunAsync("node update --availability active host3");
        app.Write("compose.yml", Compose("{type: bind, source: /run/appdata, target: /data, x-orch: {data: follow}}"));
        await app.Orch.RefusedAsync("stack deploy --resolve-image never app", "written by app_db, app_dump.*orch stack stop app");
        await app.Orch.RunAsync("stack stop app");
        await app.DeployAsync("filled once from /run/appdata");
        await app.Orch.RunAsync("node update --availability drain host3");
        Assert.Equal("host2", await lab.OneHostAsync(2, except: "host3"));
        Assert.Equal("rows", await app.ExecAsync("dump", "cat /data/db"));

        static string Compose(string mount) => $$"""
            services:
              db: {{{AppFolder.Idle}}, volumes: [{{mount}}]}
              dump: {image: busybox:latest, command: [sleep, 1d], stop_grace_period: 2s, volumes: [{{mount}}]} # it ignores SIGTERM
            """;
    }

    [Fact]
    public async Task A_sidecar_keeps_its_service_s_network_through_an_update_and_the_loss_of_their_node()
    {
        await using var lab = await AppTasks.UpAsync();
        using var app = new AppFolder(lab, $$"""
            services:
              vpn: {image: busybox:latest, init: true, command: [httpd, -f, -p, "127.0.0.1:80", -h, /etc]}
              client: {{{AppFolder.Idle}}, network_mode: "service:vpn"}
            """);
        const string Ask = "wget -qO- http://127.0.0.1/group";
        await app.DeployAsync();
        await app.EventuallyAsync("client", Ask, "^root:");
        await app.Orch.RunAsync("service update --force app_vpn");
        await app.EventuallyAsync("client", Ask, "^root:");
        var first = await lab.OneHostAsync(2);
        await lab.PowerOffAsync(first);
        await lab.OneHostAsync(2, except: first);
        await app.EventuallyAsync("client", Ask, "^root:");
    }

    [Fact]
    public async Task A_stack_with_the_engine_s_socket_stays_together_and_has_Compose_s_labels()
    {
        await using var lab = await AppTasks.UpAsync();
        using var app = new AppFolder(lab, $$"""
            services:
              proxy: {{{AppFolder.Idle}}, volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]}
              a: {{{AppFolder.Idle}}}
              b: {{{AppFolder.Idle}}, volumes: [/cache]}
            """);
        await app.DeployAsync("The stack runs on one node");
        var first = await lab.OneHostAsync(3);
        Assert.Equal(3, (await lab.Orch(first).LinesAsync("ps -q --filter label=com.docker.compose.project=app")).Length);
        await app.ExecAsync("b", "echo kept >/cache/file");
        await app.Orch.RunAsync("service update --force app_b");
        await app.Orch.RunAsync($"node update --availability drain {first}");
        await lab.OneHostAsync(3, except: first);
        Assert.Equal("kept", await app.ExecAsync("b", "cat /cache/file"));
    }
}
