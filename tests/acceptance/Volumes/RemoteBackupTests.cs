using static Orchestrator.Tests.Acceptance.Volumes.BackupSteps;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Backups to real S3 and SFTP servers.</summary>
public sealed class RemoteBackupTests
{
    [Theory]
    [InlineData("s3")]
    [InlineData("sftp")]
    public async Task A_schedule_backs_up_the_volume_and_the_swarm_and_a_new_cluster_restores_the_volume(string protocol)
    {
        await using var host = await CliHost.StartAsync();
        await using var server = await BackupServer.StartAsync(host, protocol);
        await CreateSecretAsync(host, "keys", server.Keys);
        var task = await DeployAsync(host, $"to: '{server.Repository}', env: keys, schedule: '* * * * *', keep: {{last: 1}}", "keys");
        await ExecAsync(host, task, "echo precious >/data/row");
        await OrchAsync(
            host, "swarm", "update", "--backup-to", server.Repository, "--backup-password", "backup_password", "--backup-env", "keys");

        string? first = null;
        await UntilAsync(host, "a snapshot", volume => (first = volume.Status.Backup?.Snapshot) is not null);
        await UntilAsync(host, "the next snapshot", volume => volume.Status.Backup?.Snapshot != first);
        await Shell.EventuallyAsync(
            "exactly one snapshot", () => OrchAsync(host, "volume", "snapshots", "--quiet", Volume), ids => ids.Split('\n') is [not ""]);

        await OrchAsync(host, "swarm", "leave", "--force");
        await Shell.EventuallyAsync("no volume", () => host.OrchAsync("volume", "rm", "--force", Volume), removed => removed.ExitCode == 0);
        await OrchAsync(
            host, "swarm", "restore", "--from", server.Repository, "--passphrase-file", await CliHost.WriteAsync(host, "password", Password),
            "--env-file", await CliHost.WriteAsync(host, "keys", server.Keys));
        await OrchAsync(host, "volume", "restore", Volume);

        Assert.Equal("precious", await ExecAsync(host, await RunningAsync(host, except: task), "cat /data/row"));
    }

    [Theory]
    [InlineData("s3", "has refused the keys")]
    [InlineData("sftp", "has refused the login")]
    public async Task Wrong_keys_and_a_server_that_is_away_are_named_and_the_next_backup_succeeds(string protocol, string refusal)
    {
        await using var host = await CliHost.StartAsync();
        await using var server = await BackupServer.StartAsync(host, protocol);
        await CreateSecretAsync(host, "keys", server.Keys);
        await CreateSecretAsync(host, "wrong", server.WrongKeys);
        await ExecAsync(host, await DeployAsync(host, $"to: '{server.Repository}', env: keys", "keys"), "echo precious >/data/row");
        await OrchAsync(host, "volume", "backup", Volume);

        string[] list = ["volume", "snapshots", Volume, "--from", server.Repository, "--password", "backup_password", "--env", "wrong"];
        Assert.Contains($"{server.Repository} {refusal}", await FailAsync(host, list), StringComparison.Ordinal);

        await server.StopAsync();
        var away = $"{server.Repository} does not respond";
        Assert.Contains(away, await FailAsync(host, "volume", "backup", Volume), StringComparison.Ordinal);
        Assert.Contains(away, (await host.GetAsync($"/orch/volumes/{Volume}")).GetProperty("Problems").ToString(), StringComparison.Ordinal);

        await server.StartAsync();
        await Shell.EventuallyAsync("a backup", () => host.OrchAsync("volume", "backup", Volume), backup => backup.ExitCode == 0);
        Assert.Equal(2, (await OrchAsync(host, "volume", "snapshots", "--quiet", Volume)).Split('\n').Length);
    }
}
