using System.Collections.Immutable;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos.Shop;

/// <summary>The versions of the site's program, of its secret, and of the store's image.</summary>
internal sealed record ShopVersion(int Web, int Key, int Store)
{
    internal string Page => $"{Web} key{Key}";
}

/// <summary>Deploys and backs up <c>stack.yml</c>, and records both.</summary>
internal sealed class ShopStack(ShopCluster cluster, ShopFolder folder, int copies)
{
    internal ShopVersion Version { get; private set; } = new(1, 1, 1);

    internal ImmutableList<Deploy> Deploys { get; private set; } = [];

    internal ImmutableList<Backup> Backups { get; private set; } = [];

    private string CommonLine => $"stack deploy --quiet --compose-file {folder.At("stack.yml")} shop";

    private string DeployLine => $"{CommonLine} --compose-file {folder.At("shared-folder.yml")}";

    internal async Task CreateAsync()
    {
        await cluster.Orch.RunAsync($"build --quiet --tag host1:5000/shop/app:1 {folder.At("image")}");
        await cluster.Orch.EventuallyAsync("push --quiet host1:5000/shop/app:1");

        // On a busy machine, managers that have just started can lose their leader.
        Expect(Version);
        await WithVariables(cluster.Orch).EventuallyAsync(DeployLine);
        if (cluster.HasSharedFolder)
            await WithVariables(cluster.Orch).EventuallyAsync($"stack deploy --quiet --compose-file {folder.At("uploads.yml")} media");
    }

    internal Task DeployAsync(Func<ShopVersion, ShopVersion> change, string flags = "")
    {
        Expect(change(Version));
        return WithVariables(cluster.Orch).RunAsync($"{DeployLine} {flags}".TrimEnd());
    }

    /// <summary>No visitor may see the version whose migration has not ended.</summary>
    internal async Task DeployWithHungMigrationAsync()
    {
        await WithVariables(cluster.Orch, web: "unmigrated").RefusedAsync($"{DeployLine} {WriteMigration("1d", "5s", "")}", "timeout of 5s");
        await RemoveMigrationAsync();
    }

    internal Task DeployWithSlowMigrationAsync(string host) =>
        DeployAsync(version => version with { Web = version.Web + 1 }, WriteMigration("15", "2m", $"node.hostname=={host}"));

    /// <summary>The docker client deploys the stack too, and cannot run a migration first.</summary>
    internal Task RemoveMigrationAsync() => cluster.Orch.RunAsync("service rm shop_migrate");

    internal Task DeployBrokenAsync() => WithVariables(cluster.Orch, web: "broken").RefusedAsync(DeployLine, "shop_web");

    internal Task DeployWithDockerAsync() => WithVariables(new(["docker", "-H", $"unix://{cluster.Lab.Socket(cluster.Manager)}"]))
        .RunAsync($"{CommonLine} --detach --resolve-image never");

    internal async Task DeployAndRollBackAsync()
    {
        var before = Version;
        await DeployAsync(version => version with { Web = version.Web + 1, Key = version.Key + 1 });
        await cluster.Orch.RunAsync("service restart --quiet shop_idle");
        Expect(before);
        await cluster.Orch.RunAsync("stack rollback shop");
    }

    internal async Task BackUpAsync()
    {
        var requestedAt = Period.Now;
        await cluster.Orch.RunAsync("volume backup shop_data");
        Backups = Backups.Add(new(requestedAt, await folder.ReadBackupAsync()));
    }

    /// <returns>The flag that adds the file.</returns>
    private string WriteMigration(string duration, string timeout, string constraint)
    {
        File.WriteAllText(folder.At("migration.yml"), $$"""
            services:
              migrate:
                image: host1:5000/shop/app:1
                init: true
                command: [sleep, "{{duration}}"]
                depends_on: [store]
                deploy: {placement: {constraints: [{{constraint}}]} }
                x-orch: {run: before-deploy, timeout: {{timeout}} }
            """);
        return $"--compose-file {folder.At("migration.yml")}";
    }

    private void Expect(ShopVersion version)
    {
        Version = version;
        Deploys = Deploys.Add(new(Period.Now, version.Page));
        File.WriteAllText(folder.At("key"), $"key{version.Key}");
    }

    private CommandRunner WithVariables(CommandRunner client, string? web = null) => client.WithVariable("WEB", web ?? $"{Version.Web}")
        .WithVariable("STORE", $"{Version.Store}").WithVariable("COPIES", $"{copies}").WithVariable("FOLDER", folder.At(""));
}
