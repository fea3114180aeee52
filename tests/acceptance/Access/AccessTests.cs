namespace Orchestrator.Tests.Acceptance.Access;

/// <summary>Production, staging, monitoring and a preview in one cluster. The lab's switch is the office, and a stranger.</summary>
public sealed class AccessTests
{
    private const string Office = "192.168.200.1", Stranger = "198.51.100.9";
    private static readonly string Matrix = $"/usr/bin/python3 {Checkout.At("tests/acceptance/Access/matrix.py")}";

    [Fact]
    public async Task A_closed_service_admits_its_client_on_another_node_until_a_deploy_takes_the_right_away()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        const string Server = "image: 'busybox:latest', init: true, command: [httpd, -f, -h, /etc]";
        var orch = lab.Orch();
        await DeployAsync("api");
        await orch.RunAsync("exec shop_api timeout 20 wget -qO /dev/null db/hostname");
        await orch.ExitsAsync("network trace shop_other db:80", 3, "allow.* of service shop_db");
        var containers = await lab.Orch("host2").RunAsync("ps -q");

        await DeployAsync("other");

        await orch.EventuallyAsync("exec shop_other timeout 2 wget -qO /dev/null db/hostname");
        await orch.ExitsAsync("network trace shop_api db:80", 3, "allow.* of service shop_db");
        Assert.Equal(containers, await lab.Orch("host2").RunAsync("ps -q"));

        Task DeployAsync(string client) => orch.WithInput($$"""
            services:
              db: { {{Server}}, deploy: {placement: {constraints: [node.hostname==host2] } }, x-orch: {allow: [{{client}}]} }
              api: { {{Server}}, deploy: {placement: {constraints: [node.hostname==host1] } } }
              other: { {{Server}} }
            """).RunAsync("stack deploy -q --resolve-image never -c - shop");
    }

    [Fact]
    public async Task Every_source_reaches_what_the_model_says_through_an_update_a_drain_and_without_daemons()
    {
        await using var lab = await LabCluster.UpAsync(3);
        var (orch, outside) = (lab.Orch(), lab.Inside("switch"));
        var (client, nodes) = ($"{lab.Program} -H unix://{lab.Socket("host1")}", string.Join(' ', lab.Hosts.Select(lab.Address)));
        var machine = CommandRunner.Machine with { Timeout = TimeSpan.FromMinutes(5) };
        await outside.RunAsync($"ip address add {Stranger}/32 dev lo");
        await ShowAsync("deploy", machine, $"deploy {Office} 192.168.200.0/24 {client}");
        await ShowAsync("from tasks", machine, $"inside {client}");
        await ShowAsync("from the office", outside, $"outside office {nodes}");

        var before = await CountAsync(orch, "prod_api", "failed");
        await orch.RunAsync("service update -q --force prod_db");
        await orch.RunAsync("service update -q --force prod_api");
        await orch.RunAsync("node update --availability drain host3");
        await lab.Orch("host3").EventuallyAsync("ps -q", @"\A\s*\z");
        await orch.EventuallyAsync("service ls --format {{.Replicas}}", @"\A((1/1|2/2)\s*){9}\z");
        Assert.Equal((before, 0), (await CountAsync(orch, "prod_api", "failed"), await CountAsync(orch, "staging_api", "answered")));
        await CountAsync(orch, "prod_api", "answered");
        await CountAsync(orch, "staging_api", "failed");
        await ShowAsync("after the update and the drain", machine, $"inside {client}");
        await orch.ExitsAsync("network trace staging_api prod_db:5432", 3, "allow.* of service prod_db");
        await orch.ExitsAsync($"network trace prod_web {lab.Address("host2")}:15432", 3, "allow.* of port 15432/tcp");
        await orch.ExitsAsync($"network trace pr-1_api {lab.Address("host2")}:8080", 3, "preview");
        await orch.RunAsync("service run prod_api -- timeout 10 wget -qO /dev/null db:5432/hostname");

        foreach (var host in lab.Hosts)
            await lab.KillDaemonAsync(host);
        var serving = $"{lab.Address("host1")} {lab.Address("host2")}";
        await ShowAsync("from the office, without daemons", outside, $"outside office {serving}");
        foreach (var address in serving.Split(' '))
        {
            var link = (await outside.RunAsync($"ip -o route get {address}")).Split(' ')[2];
            await outside.RunAsync($"ip route replace {address} dev {link} src {Stranger}");
        }

        await ShowAsync("from a stranger, without daemons", outside, $"outside stranger {serving}");
    }

    private static async Task ShowAsync(string title, CommandRunner where, string arguments) =>
        TestContext.Current.TestOutputHelper!.WriteLine($"{title}\n{await where.RunAsync($"{Matrix} {arguments}")}");

    private static async Task<int> CountAsync(CommandRunner orch, string service, string word)
    {
        var count = (await orch.LinesAsync($"service logs --raw {service}")).Count(line => line == word);
        TestContext.Current.TestOutputHelper!.WriteLine($"{service}: {count} {word}");
        return count;
    }
}
