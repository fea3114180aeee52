namespace Orchestrator.Tests.Acceptance.PrivateNetwork;

/// <summary>The stack beside this file, on three hosts at three providers, under <c>swarm update --encrypt</c>.</summary>
internal static class EncryptedSite
{
    internal static Task<LabCluster> UpAsync(string flags) => LabCluster.UpAsync(3, $"--managers 1 --providers 3 {flags}".Split(' '));

    internal static async Task EncryptAndDeployAsync(this LabCluster lab, params string[] behindNat)
    {
        var orch = lab.Orch().WithVariable("IPV6", lab.State.Ipv6 is null ? "false" : "true");
        foreach (var host in behindNat)
            await orch.EventuallyAsync("node ls", $"{host} [^\n]*BehindNat");
        await orch.RunAsync("swarm update --encrypt");
        await orch.EventuallyAsync("node ls --format {{.Conditions}}", "^$");
        await orch.DeployFileAsync("tests/acceptance/PrivateNetwork/stack.yml", "site");
        await Wait.UntilAsync(lab.AllServeAsync);
    }

    internal static Task<LabContainer> ClientAsync(this LabCluster lab, string host) => lab.ContainerAsync(host, "site_client");

    /// <summary>A task gets a small and a large response from the task of another host.</summary>
    internal static async Task FetchesAsync(this LabCluster lab, string from, string to)
    {
        var (client, server) = (await lab.ClientAsync(from), await lab.ClientAsync(to));
        Assert.Equal($"secret-response {to}", await client.Network.GetAsync($"http://{server.Address}/?secret-request"));
        Assert.Equal(300_000, (await client.Network.GetAsync($"http://{server.Address}/large")).Length);
    }

    internal static Task AllFetchAsync(this LabCluster lab) =>
        Task.WhenAll(from client in lab.Hosts from server in lab.Hosts where client != server select lab.FetchesAsync(client, server));

    /// <summary>The published port and the route of each node lead to all nodes. Only the nodes' own packets pass the switch.</summary>
    internal static async Task AllServeAsync(this LabCluster lab)
    {
        foreach (var host in lab.Hosts)
        {
            foreach (var port in new[] { 8081, 80 })
            {
                Assert.Equal(
                    lab.Hosts.Select(server => $"secret-response {server}"),
                    await lab.Network(host).SampleAsync(30, $"http://127.0.0.1:{port}/?secret-request", "web.test"));
            }
        }
    }
}
