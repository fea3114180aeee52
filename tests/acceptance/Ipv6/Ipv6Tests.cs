namespace Orchestrator.Tests.Acceptance.Ipv6;

/// <summary>The example of IPv6 on three hosts: web has both families, and six has IPv6 alone. The service four has IPv4 alone.</summary>
public sealed class Ipv6Tests
{
    private const string Switch = "[2001:db8:1::1]";
    private const string Route = "six.localhost";
    private static readonly string[] Nodes = ["[2001:db8:1::11]", "[2001:db8:1::12]", "[2001:db8:1::13]"];

    [Fact]
    public async Task Names_ports_and_routes_lead_to_tasks_of_either_family()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1", "--ipv6", "dual");
        var (client, web, six) = await DeployAndReachAsync(lab);

        Assert.NotEmpty(await client.Network.GetAsync($"http://{web}/"));
        Assert.NotEmpty(await client.Network.GetAsync($"http://{six}/"));
    }

    [Theory]
    [InlineData("dual")]
    [InlineData("only")]
    public async Task Clients_reach_tasks_of_either_family_and_no_request_fails_through_updates(string families)
    {
        await using var lab = await LabCluster.UpAsync(3, "--ipv6", families);
        var (orch, outside) = (lab.Orch(), lab.Network());
        var (client, web, six) = await DeployAndReachAsync(lab);

        Repeater[] clients =
        [
            client.Network.Repeat($"http://{web}/"),
            client.Network.Repeat($"http://{six}/"),
            .. from node in Nodes from port in new[] { 8096, 8097, 80 } select outside.Repeat($"http://{node}:{port}/", Route),
        ];
        await Repeater.NoneFailsAsync(clients, async () =>
        {
            foreach (var service in new[] { "site_web", "site_six" })
            {
                await orch.RunAsync($"service update --force {service}");
                await orch.RunAsync($"service scale {service}=4");
                await orch.RunAsync($"service scale {service}=1");
                await orch.RunAsync($"service update --force {service}");
            }
        });
    }

    /// <summary>Returns a container on both networks, and the virtual IPv6 addresses of the two services.</summary>
    private static async Task<(LabContainer Client, string Web, string Six)> DeployAndReachAsync(LabCluster lab)
    {
        var (orch, outside) = (lab.Orch(), lab.Network());
        await orch.DeployFileAsync("examples/stacks/ipv6.yml", "site");
        var ports = string.Join(' ', Nodes.Select(node => $"--publish {node}:8098:80"));
        await orch.RunAsync($"service create --name four {ports} --init busybox httpd -f -h /etc");
        await orch.RunAsync("run --detach --name client --network site_both --network site_only6 busybox sleep 1d");
        var client = await lab.ContainerAsync("host1", "client");

        Assert.Single(await client.ResolveAsync("web", "A"));
        var web = Assert.Single(await client.ResolveAsync("web", "AAAA"));
        var six = Assert.Single(await client.ResolveAsync("six", "AAAA"));
        Assert.Empty(await client.ResolveAsync("tasks.six", "A"));
        Assert.Equal(2, (await client.ResolveAsync("tasks.six", "AAAA")).Length);
        foreach (var (host, node) in lab.Hosts.Zip(Nodes))
        {
            Assert.EndsWith(Switch, await outside.GetAsync($"http://{node}:8096/cgi-bin/who"));
            Assert.EndsWith(Switch, await outside.GetAsync($"http://{node}:8097/cgi-bin/who"));
            await outside.GetAsync($"http://{node}:8098/hostname");
            await outside.GetAsync($"http://{lab.Endpoint(host, 8097)}/"); // over IPv4, if the host has it
            await Wait.UntilAsync(() => outside.GetAsync($"http://{node}/", Route));
        }

        return (client, web, six);
    }
}
