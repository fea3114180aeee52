namespace Orchestrator.Tests.Acceptance.Trace;

/// <summary>Faults that are made by hand in a lab, one after the other.</summary>
public sealed class TraceTests
{
    [Fact]
    public async Task A_trace_follows_a_connection_to_another_node_and_finds_a_closed_port()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        var (create, network) = (lab.Orch().With("service create --init --network front"), lab.Orch().With("network"));
        await network.RunAsync("create --driver overlay front");
        await network.RunAsync("create --driver overlay --internal back");
        await Task.WhenAll(
            lab.Orch().RunAsync("service create --init --network back --name closed --publish 8081:80 busybox httpd -f"),
            create.RunAsync("--name client --constraint node.hostname==host1 busybox sleep 1d"),
            create.RunAsync("--name web --constraint node.hostname==host2 busybox httpd -f"));

        await network.RunAsync("trace client web:80");
        await network.ExitsAsync("trace client web:8080", 3, @"fails \(socket on host2\)");
        await network.ExitsAsync("trace host1 host2:8081", 3, @"fails \(rule on host2\)");
    }

    [Fact]
    public async Task A_trace_names_the_kind_and_the_node_of_each_fault()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var (orch, network) = (lab.Orch(), lab.Orch().With("network"));
        await network.RunAsync("create --driver overlay front");
        await network.RunAsync("create --driver overlay back");
        await Task.WhenAll(
            ServeAsync("client", "host2", "--network front", "80"),
            ServeAsync("web", "host3", "--network front --publish 8080:80", "80"),
            ServeAsync("db", "host3", "--network back", "5432"),
            ServeAsync("admin", "host1", "--network front", "127.0.0.1:9000"));

        await network.ShowsAsync("trace client web:80", "The connection works");
        await network.ShowsAsync("trace host1 host2:8080", "published by service web");
        await network.ShowsAsync("check", "All 6 paths work");

        await BlamesAsync("client db:5432", "name on host2");
        await BlamesAsync($"client {(await lab.ContainerAsync("host3", "^db")).Address}:5432", "rule on host2");
        await BlamesAsync("client admin:9000", "socket on host1");
        await BlamesAsync("client web:8080", "socket on host3");

        await DroppingAsync("host3", "forward", "tcp dport 80", () => BlamesAsync("host1 host2:8080", "firewall on host3"));
        await DroppingAsync("host2", "input", "tcp dport 8080", () => Shell.EventuallyAsync(
            "the published port closes", () => network.TryAsync("trace host1 host2:8080"),
            traced => traced.Output.Contains("of chain c in table inet fault", StringComparison.Ordinal)));
        await DroppingAsync("host3", "input", "udp dport 4789", async () =>
        {
            await BlamesAsync("client web:80", "firewall on host3");
            await network.ExitsAsync("check", 3, "firewall +host3 [^\n]*4789");
        });

        var tunnel = $"ip saddr {lab.Address("host2")} ip daddr {lab.Address("host3")} ip protocol udp";
        await DroppingAsync("switch", "forward", tunnel, async () =>
        {
            await BlamesAsync("client web:80", "tunnel on host2");
            await network.ExitsAsync("check", 3, "Faults on 2 of 6 paths");
        });
        await DroppingAsync("switch", "forward", $"{tunnel} ip length gt 1400",
            () => network.ExitsAsync("trace client web:80", 2, @"in part \(mtu on host2\)"));

        await (await lab.ContainerAsync("host3", "^web")).Beside.RunAsync("ip link set eth0 down");
        await BlamesAsync("client web:80", "address on host3");
        await orch.RunAsync("service scale web=0");
        await BlamesAsync("client web:80", "balancer on host2");

        Task ServeAsync(string name, string host, string flags, string listen) =>
            orch.RunAsync($"service create --name {name} --init --constraint node.hostname=={host} {flags} busybox httpd -f -p {listen}");

        Task BlamesAsync(string connection, string hop) => network.ExitsAsync($"trace {connection}", 3, $@"fails \({hop}\)");

        async Task DroppingAsync(string host, string hook, string packets, Func<Task> check)
        {
            var table = host == "switch" ? "table bridge fault" : "table inet fault";
            await lab.Inside(host).RunAsync($"nft '{table} {{ chain c {{ type filter hook {hook} priority -5; {packets} drop; }}; }}'");
            await check();
            await lab.Inside(host).RunAsync($"nft delete {table}");
        }
    }
}
