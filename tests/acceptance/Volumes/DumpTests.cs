using static Orchestrator.Tests.Acceptance.Volumes.BackupSteps;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The volume's backup is the output of the script <c>/data/dump</c>.</summary>
public sealed class DumpTests
{
    [Fact]
    public async Task A_dump_is_saved_completely_or_not_at_all_and_a_service_at_zero_gets_its_files_saved()
    {
        await using var host = await CliHost.StartAsync();
        var task = await DeployAsync(host, $"to: {host.Root}/repository, before: sync, dump: {{service: db, command: [sh, /data/dump]}}");
        await ExecAsync(host, task, "echo 'seq 500000; echo noise >&2' >/data/dump");
        await OrchAsync(host, "volume", "backup", Volume);
        Assert.Equal(string.Join('\n', Enumerable.Range(1, 500_000)), await OrchAsync(host, "volume", "cat", Volume, "latest"));
        Assert.DoesNotContain("@backup-base", await OrchAsync(host, "volume", "ls", "--all"), StringComparison.Ordinal);
        Assert.Contains("is a dump", await FailAsync(host, "volume", "restore", Volume), StringComparison.Ordinal);
        await OrchAsync(host, "volume", "verify", Volume);

        foreach (var (script, error) in new[] { ("seq 500000; echo lost >&2; exit 3", "exited with 3: lost"), ("true", "printed nothing") })
        {
            await ExecAsync(host, task, $"echo '{script}' >/data/dump");
            Assert.Contains(error, await FailAsync(host, "volume", "backup", Volume), StringComparison.Ordinal);
        }

        await OrchAsync(host, "service", "scale", "shop_db=0");
        await Shell.EventuallyAsync("no task", () => OrchAsync(host, "ps", "--quiet"), ids => ids.Length == 0);
        await OrchAsync(host, "volume", "backup", Volume);
        Assert.Equal("dump\n5B", await OrchAsync(host, "volume", "snapshots", "--format", "{{.Size}}", Volume));
        Assert.Equal("true", await OrchAsync(host, "volume", "cat", Volume, "latest", "dump"));
        Assert.Contains(
            "has no file nothing", await FailAsync(host, "volume", "cat", Volume, "latest", "nothing"), StringComparison.Ordinal);
    }
}
