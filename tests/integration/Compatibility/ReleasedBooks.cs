namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about the content that <c>books.sh</c> writes.</summary>
internal static class ReleasedBooks
{
    private static readonly string[] Volumes = ["books_debit", "books_credit"];

    /// <summary>The content of the managers' state, and the images that no other registry has.</summary>
    internal static async Task AssertStateAsync(ReleasedCluster cluster)
    {
        Assert.Equal(["TITLE=third title"], await cluster.LinesAsync("stack", "env", "ls", "--format", "{{.Name}}={{.Value}}", "books"));
        Assert.Equal(
            ["2 22222222", "1 11111111"], await cluster.LinesAsync("stack", "history", "--format", "{{.Version}} {{.Commit}}", "books"));
        Assert.Equal(["built"], await cluster.LinesAsync("image", "inspect", "--format", "{{.Config.Labels.kind}}", "books_site:1"));
        await Shell.EventuallyAsync(
            "the image in the cluster's registry", () => cluster.Lab.OrchAsync("host1", "pull", "host1:5000/team/app:1"),
            pull => pull.ExitCode == 0);

        var problems = await cluster.ListProblemsAsync();
        Assert.Contains("RouteInMaintenance books.test notice", problems);
        Assert.Contains("TaskExited crashed notice", problems);

        await AssertOwnersAsync(cluster);
    }

    /// <summary>The content of host2's disk. The first task's container was removed, so only the node's archive has its line.</summary>
    internal static async Task AssertWorkerAsync(ReleasedCluster cluster)
    {
        await Shell.EventuallyAsync(
            "the kept log, and the logs of the stored and the new task",
            async () => (await cluster.LinesAsync("service", "logs", "--raw", "books_ledger")).Order(StringComparer.Ordinal).ToList(),
            lines => lines is ["first title", "second title", "second title"]);
        await AssertRowsAsync(cluster, "host2", "not backed up\n");
        Assert.Equal(
            [cluster.Fixture.Id("verified")],
            await cluster.LinesAsync("volume", "inspect", "--format", "{{.Owned.Volume.Status.Verification.Snapshot}}", "books_debit"));
    }

    /// <summary>Reads the dump, and restores a task's volumes by naming one of them.</summary>
    internal static async Task AssertBackupsAsync(ReleasedCluster cluster)
    {
        await cluster.OrchAsync("node", "update", "--label-add", "books=here", "host1");

        Assert.Equal("INSERT backed up\n", await cluster.OrchAsync("volume", "cat", "books_tables", "latest"));
        await cluster.OrchAsync("volume", "restore", "books_debit");

        await AssertRowsAsync(cluster, "host1", "backed up\n");
    }

    private static async Task AssertRowsAsync(ReleasedCluster cluster, string host, string rows)
    {
        foreach (var volume in Volumes)
            Assert.Equal(rows, await File.ReadAllTextAsync(cluster.At(host, $"volumes/{volume}/_data/rows")));
    }

    /// <summary>A removed stack owns the volume, although its name is of the deployer's stack. The stack books owns the image.</summary>
    private static async Task AssertOwnersAsync(ReleasedCluster cluster)
    {
        var refused = await cluster.RunAsUserAsync(
            "deployer", "service", "create", "--detach", "--name", "shop_reader", "--label", "com.docker.stack.namespace=shop",
            "--mount", "source=shop_orders,target=/orders", "--no-resolve-image", "books_site:1");

        Assert.Contains("--grant-add volume:shop_orders", refused.Error, StringComparison.Ordinal);
        Assert.Contains("--grant-add image:books_site", refused.Error, StringComparison.Ordinal);
    }
}
