namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>The volume and the users of <c>cluster.sh</c>.</summary>
internal static class ReleasedShop
{
    internal static async Task AssertVolumeAsync(ReleasedCluster cluster, string primary, string rows)
    {
        await cluster.ServesAsync("host1", "db.test", "rows", rows);
        var data = cluster.At(primary, "volumes/shop_data/_data");
        Assert.Equal(Enumerable.Range(1, 3000).Select(number => $"{number}"), await File.ReadAllLinesAsync($"{data}/base/table"));
        Assert.Equal("999:998 640 2\n", (await Shell.RunAsync("stat", ["-c", "%u:%g %a %h", $"{data}/hard"])).Output);
        Assert.Equal("base/table", new FileInfo($"{data}/soft").LinkTarget);
    }

    internal static async Task AssertUsersAsync(ReleasedCluster cluster)
    {
        Task<ShellResult> LabelAsync(string role) =>
            cluster.RunAsUserAsync(role, "service", "update", "--detach", "--label-add", "a=b", "shop_web");

        await Shell.EventuallyAsync(
            "the history, read by the viewer",
            () => cluster.RunAsUserAsync("viewer", "service", "history", "--format", "{{.Version}}", "shop_web"),
            history => history.Output == "2\n1\n");
        Assert.Contains("viewer", (await LabelAsync("viewer")).Error, StringComparison.Ordinal);
        Assert.Contains("orch user update ci --grant-add bind", (await LabelAsync("deployer")).Error, StringComparison.Ordinal);
    }
}
