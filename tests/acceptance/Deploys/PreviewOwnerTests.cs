using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>Two repositories' deployers and production share one node.</summary>
public sealed class PreviewOwnerTests
{
    private const string Shop = $$"""
        services:
          db:
            {{{AppFolder.Idle}}, container_name: shop-database, ports: ["6000:6000"],
             environment: {STACK: "${COMPOSE_PROJECT_NAME}", DATABASE: "postgres://shop:hunter2@${DATABASE:-db}:6000/shop"} }
        """;

    [Fact]
    public async Task No_stack_gets_the_port_the_container_name_or_the_preview_of_another()
    {
        await using var lab = await LabCluster.UpAsync(1);
        using var admin = new AppFolder(lab, Shop);
        await admin.Orch.RunAsync("stack deploy shop");
        var (shop, blog, node) = (await CreateDeployerAsync("shop"), await CreateDeployerAsync("blog"), lab.Address("host1"));

        await shop.WithVariable("DATABASE", node).RefusedAsync("stack deploy --expire 1h pr-17", "in DATABASE leads to production's port");
        await shop.WithVariable("DATABASE", "db.test").ShowsAsync("stack deploy --expire 1h pr-17", @"production: db.test:6000 \(DATABASE");
        await blog.RefusedAsync("stack deploy --expire 1h pr-17", "belongs to another user");
        await blog.RefusedAsync("stack rm --volumes --force pr-17", "belongs to another user");

        admin.Write("compose.yml", Shop.Replace("6000:6000", "6001:6000", StringComparison.Ordinal));
        var staging = (await admin.Orch.TryAsync("stack deploy -q staging")).Succeeded();
        Assert.Contains("another stack keeps the container_name shop-database", staging.Error, StringComparison.Ordinal);
        await admin.Orch.ShowsAsync("exec shop-database sh -c 'echo $STACK'", "^shop");
        await admin.Orch.ShowsAsync("exec staging-db-1 sh -c 'echo $STACK'", "^staging");

        async Task<CommandRunner> CreateDeployerAsync(string name)
        {
            var token = await admin.Orch.RunAsync($"user create {name}-ci --role deployer --stack 'pr-*'");
            return admin.Local.With($"nsenter --net={lab.Network().NamespacePath} env no_proxy=* ORCH_TOKEN={token} '{OrchBinary.Path}'");
        }
    }
}
