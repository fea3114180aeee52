using static Orchestrator.Tests.Acceptance.Volumes.BackupSteps;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>A repository in a folder vanishes, is damaged or is locked, and the cluster says so.</summary>
public sealed class RepositoryTests
{
    [Fact]
    public async Task A_repository_that_has_vanished_is_a_problem_and_is_created_again_only_on_request()
    {
        await using var host = await CliHost.StartAsync();
        var (share, away) = ($"{host.Root}/share", $"{host.Root}/away");
        await ExecAsync(host, await DeployAsync(host, $"to: {share}/shop"), "echo row >/data/row");
        await CreateSecretAsync(host, "swarm_password", "another horse");
        await OrchAsync(host, "swarm", "update", "--backup-to", $"{share}/swarm", "--backup-password", "swarm_password");
        await OrchAsync(host, "volume", "backup", Volume);
        await Shell.EventuallyAsync(
            "the swarm's snapshot", () => host.GetAsync("/swarm"), swarm => swarm.TryGetProperty("BackupRepository", out _));

        Directory.Move(share, away);
        Assert.Contains("has vanished", await FailAsync(host, "volume", "backup", Volume), StringComparison.Ordinal);
        Assert.Contains("has vanished", await FailAsync(host, "swarm", "backup"), StringComparison.Ordinal);
        Assert.False(Path.Exists(share));
        Assert.Equal("missing", await OrchAsync(host, "volume", "ls", "--owned", "--format", "{{.LastBackup}}"));
        Assert.Contains("BackupRepositoryMissing", await ProblemsAsync(host), StringComparison.Ordinal);

        await OrchAsync(host, "volume", "backup", "--init", Volume);
        await OrchAsync(host, "swarm", "backup", "--init");
        Assert.DoesNotContain("BackupRepositoryMissing", await ProblemsAsync(host), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_restore_passes_and_then_finds_one_flipped_byte_in_an_older_snapshot()
    {
        await using var host = await CliHost.StartAsync();
        var task = await DeployAsync(host, $"to: {host.Root}/repository, verify: '0 0 29 2 *'");
        await ExecAsync(host, task, "head -c 300000 /dev/urandom >/data/table");
        await OrchAsync(host, "volume", "backup", Volume);
        var pack = new DirectoryInfo($"{host.Root}/repository/data").EnumerateFiles("*", SearchOption.AllDirectories).MaxBy(f => f.Length)!;
        await ExecAsync(host, task, "echo small >/data/table");
        await OrchAsync(host, "volume", "backup", Volume);
        Assert.EndsWith("is intact.", await OrchAsync(host, "volume", "verify", Volume), StringComparison.Ordinal);
        Assert.Matches("VERIFIED.*\n.* ago .* ago", await OrchAsync(host, "volume", "ls"));

        var bytes = await File.ReadAllBytesAsync(pack.FullName, TestContext.Current.CancellationToken);
        bytes[1000] ^= 1;
        await File.WriteAllBytesAsync(pack.FullName, bytes, TestContext.Current.CancellationToken);

        Assert.Contains("is damaged", await FailAsync(host, "volume", "verify", Volume), StringComparison.Ordinal);
        Assert.Contains("BackupVerifyFailed", await ProblemsAsync(host), StringComparison.Ordinal);
        Assert.DoesNotContain("@verifying", await OrchAsync(host, "volume", "ls", "--all"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_backups_lock_holds_up_only_the_retention_which_says_so()
    {
        await using var host = await CliHost.StartAsync();
        await ExecAsync(host, await DeployAsync(host, $"to: {host.Root}/repository, keep: {{requested: 1}}"), "echo row >/data/row");
        await OrchAsync(host, "volume", "backup", Volume);
        var other = CommandRunner.Machine.WithVariable("RESTIC_PASSWORD", Password).RunAsync(
            $"sh -c 'cd {host.Root}; (echo x; while [ -d repository ] && [ ! -e done ]; do sleep 0.2; done) "
            + "| restic -r repository --no-cache backup --stdin'");
        await Shell.EventuallyAsync(
            "a lock", () => Task.FromResult(Directory.GetFiles($"{host.Root}/repository/locks")), locks => locks.Length > 0);

        await OrchAsync(host, "volume", "backup", Volume);
        await UntilAsync(host, "the retention waits", volume => volume.Status.Backup?.Waiting is not null);
        Assert.Contains("the removal of old snapshots waits", await OrchAsync(host, "volume", "ls"), StringComparison.Ordinal);
        await OrchAsync(host, "volume", "backup", Volume);

        await CliHost.WriteAsync(host, "done", "");
        await other;
        await Shell.EventuallyAsync("one snapshot", () => OrchAsync(host, "volume", "snapshots", "-q", Volume), ids => ids.Length == 8);
    }

    private static async Task<string> ProblemsAsync(OrchHost host) => (await host.GetAsync("/orch/problems")).GetRawText();
}
