namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>
/// Assertions about the preview of <c>previews.sh</c>. Its deadline passed years ago. A leader takes that for a broken clock and begins the
/// lifetime again, so the preview does not expire during a test.
/// </summary>
internal static class ReleasedPreview
{
    private const string Name = "pr-17";

    /// <summary>It serves the data of shop's backup. Its deployer can remove it with that data, but not shop.</summary>
    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        await AssertStateAsync(cluster, cluster.Fixture.Id("expiry"));
        await cluster.ServesAsync("host2", $"{Name}.db.test", "rows", "backed up\n");
        var volume = cluster.At("host2", $"volumes/{Name}_data");
        Assert.True(Directory.Exists(volume));

        Assert.Contains("shop is not a preview", (await RemoveAsync(cluster, "shop")).Error, StringComparison.Ordinal);
        (await RemoveAsync(cluster, Name)).Succeeded();

        await Shell.EventuallyAsync("the deletion of its volume", () => Task.FromResult(Directory.Exists(volume)), exists => !exists);
    }

    /// <summary>A restored cluster knows the preview, and suspends it.</summary>
    internal static Task AssertSuspendedAsync(ReleasedCluster cluster) => AssertStateAsync(cluster, deadline: null);

    private static async Task AssertStateAsync(ReleasedCluster cluster, string? deadline)
    {
        Assert.Equal(["BRANCH=topic"], await cluster.LinesAsync("stack", "env", "ls", "--format", "{{.Name}}={{.Value}}", Name));
        var preview = (await cluster.Lab.GetAsync("host1", "/orch/stacks")).EnumerateArray()
            .Single(stack => stack.GetProperty("Name").ValueEquals(Name));
        Assert.Equal("7.00:00:00", preview.GetProperty("ExpireAfter").GetString());
        Assert.Equal(deadline, preview.TryGetProperty("ExpiresAt", out var stored) ? stored.GetString() : null);
    }

    private static Task<ShellResult> RemoveAsync(ReleasedCluster cluster, string stack) =>
        cluster.RunAsUserAsync("previews", "stack", "rm", "--volumes", "--force", stack);
}
