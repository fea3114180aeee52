using System.Formats.Tar;
using System.Security.Cryptography;

namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about the stack of <c>failover.sh</c>, and about the layer of its image that the nodes store as a split.</summary>
internal static class ReleasedFailover
{
    /// <summary>The failover is still reported, and the copy that host2 has kept gives the lost write back.</summary>
    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        await ReadsAsync(cluster, "/m/sales/rows", "copied\nafter the failover\n");
        await Shell.EventuallyAsync(
            "the problems of the failover", cluster.ListProblemsAsync,
            problems => problems.Contains("NodeFailedOver host2 warning")
                && Array.Exists(problems, problem => problem.StartsWith("VolumeDiverged till_sales ", StringComparison.Ordinal)));
        foreach (var host in cluster.Lab.Hosts)
            await AssertLayerAsync(cluster, host);

        await cluster.OrchAsync("volume", "promote", "till_sales", "--from", "till_sales.diverged-1");

        await ReadsAsync(cluster, "/m/sales/rows", "copied\nlost\n");
        await ReadsAsync(cluster, "/prices/soft", string.Concat(Enumerable.Repeat("a price\n", 10_000)));
    }

    /// <summary>The host gives the layer's tar with the bytes that it had when it was built.</summary>
    internal static async Task AssertLayerAsync(ReleasedCluster cluster, string host)
    {
        using var folder = new ScratchFolder();
        (await cluster.Lab.OrchAsync(host, "save", "--output", folder.At("image.tar"), cluster.Fixture.Id("till"))).Succeeded();
        await TarFile.ExtractToDirectoryAsync(folder.At("image.tar"), folder.Path, overwriteFiles: false);
        var digest = cluster.Fixture.Id("layer");
        Assert.Equal(digest, Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(folder.At($"blobs/sha256/{digest}")))));
    }

    private static Task<ShellResult> ReadsAsync(ReleasedCluster cluster, string file, string text) => Shell.EventuallyAsync(
        $"the text of {file} in till_db", () => cluster.Lab.OrchAsync("host1", "exec", "till_db", "/bin/busybox", "cat", file),
        read => read.Output == text);
}
