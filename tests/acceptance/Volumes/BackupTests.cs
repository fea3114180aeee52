using System.Text;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;
using static Orchestrator.Tests.Acceptance.Volumes.BackupSteps;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Backups of a volume on one host, with the real restic and a folder as the repository.</summary>
public sealed class BackupTests
{
    private const string Replaced = "shop_data.diverged-1";

    /// <summary>Only leap days, so that the tests make all backups themselves.</summary>
    private const string Schedule = "0 0 29 2 *";

    [Fact]
    public async Task A_restore_brings_the_backup_back_and_keeps_the_replaced_data_and_restic_alone_restores_the_same_files()
    {
        await using var host = await CliHost.StartAsync();
        var first = await DeployWithHookAsync(host);
        await ExecAsync(host, first, "echo old >/data/row; chown 7:8 /data /data/row; chmod 750 /data");

        var saved = await OrchAsync(host, "volume", "backup", Volume);
        var snapshot = await OrchAsync(host, "volume", "snapshots", "--quiet", Volume);
        Assert.Equal($"Saved snapshot {snapshot} of volume {Volume} in {host.Root}/repository.", saved);
        await ExecAsync(host, first, "echo new >/data/row; touch /data/later");
        await OrchAsync(host, "volume", "restore", Volume);

        Assert.Equal("dump\nrow\nold\nold\n7:8 750\n7:8", await ExecAsync(
            host, await RunningAsync(host, except: first), "cd /data; ls -1; cat row dump; stat -c '%u:%g %a' .; stat -c %u:%g row"));
        await UntilAsync(host, "the replaced data is kept", volume => volume.FormerCopies is [{ KeptAs: Replaced }]);
        Assert.DoesNotContain(Replaced, await OrchAsync(host, "volume", "ls", "-q", "--filter", "dangling=true"), StringComparison.Ordinal);
        var kept = await OrchAsync(host, "volume", "inspect", "--format", "{{.Mountpoint}}", Replaced);
        Assert.Equal("new\n", (await host.InsideAsync("cat", $"{kept}/row")).Succeeded().Output);
        await UntilAsync(host, "the schedule is in force again", volume => volume.Policy.Backup?.Schedule == Schedule);

        await ResticAsync(host, Password, "restore", snapshot, "--target", $"{host.Root}/alone");
        var restored = await OrchAsync(host, "volume", "inspect", "--format", "{{.Mountpoint}}", Volume);
        (await host.InsideAsync("diff", "-r", restored, $"{host.Root}/alone")).Succeeded();
    }

    [Fact]
    public async Task A_wrong_password_fails_a_backup_and_a_restore_and_stops_no_task()
    {
        await using var host = await CliHost.StartAsync();
        await ResticAsync(host, "another password", "init");
        var task = await DeployWithHookAsync(host);
        await ExecAsync(host, task, "echo precious >/data/row");

        foreach (var verb in new[] { "backup", "restore" })
        {
            var error = await FailAsync(host, "volume", verb, Volume);
            Assert.Contains($"the password does not open {host.Root}/repository", error, StringComparison.Ordinal);
            Assert.DoesNotContain(Password, error + host.DaemonLog, StringComparison.Ordinal);
        }

        await UntilAsync(host, "the record has the failure", volume => volume is { Epoch: 1, Reset: null, Status.Backup.Error: not null });
        Assert.Equal("precious", await ExecAsync(host, task, "cat /data/row"));
    }

    [Fact]
    public async Task A_failing_hook_fails_the_backup_with_its_output_and_adds_no_snapshot()
    {
        await using var host = await CliHost.StartAsync();
        var task = await DeployWithHookAsync(host);
        await ExecAsync(host, task, "touch /data/other");

        var error = await FailAsync(host, "volume", "backup", Volume);
        Assert.Contains("the 'before' hook 'cp /data/row /data/dump' exited with 1: cp: ", error, StringComparison.Ordinal);
        Assert.Equal("", await OrchAsync(host, "volume", "snapshots", "--quiet", Volume));

        await ExecAsync(host, task, "echo precious >/data/row");
        Assert.StartsWith("Saved snapshot ", await OrchAsync(host, "volume", "backup", Volume), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retention_removes_only_scheduled_snapshots_of_its_own_history_and_a_requested_one_takes_no_days_place()
    {
        using var scratch = new ScratchFolder();
        var (data, stop) = (Directory.CreateDirectory(scratch.At("data")).FullName, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync($"{data}/row", "precious", stop);
        var access = new BackupAccess { Repository = scratch.At("repository"), Password = Encoding.UTF8.GetBytes(Password) };
        using var restic = new ResticClient(new(scratch.Path, TimeProvider.System), access, scratch.At("cache"));
        restic.Check(await restic.RunAsync(new(["init"]), stop));
        (int Day, int Hour, string History, bool IsRequested)[] made =
            [(1, 3, "earlier", false), (2, 3, "present", false), (3, 3, "present", false), (3, 9, "present", true),
                (3, 10, "present", true)];
        foreach (var (day, hour, history, isRequested) in made)
        {
            var template = new BackupSnapshot { Id = "", Volume = Volume, History = history, IsRequested = isRequested };
            await new BackupWriter(restic, template) { InitCommand = "" }.SaveAsync(
                data, new(2026, 1, day, hour, 0, 0, TimeSpan.Zero), stop);
        }

        var reader = new BackupReader(restic, Volume);
        var keep = new Dictionary<string, string> { ["daily"] = "1" };
        foreach (var plan in RetentionPlan.Make((await reader.ListAsync(stop))!, "present", keep, DateTimeOffset.MaxValue))
            await Retention.ForgetAsync(restic, Volume, plan, stop);

        var cached = Directory.GetDirectories(scratch.At("cache"), "*", SearchOption.AllDirectories);
        Assert.NotEmpty(cached);
        Assert.All(cached, folder => Assert.NotEmpty(Directory.GetFileSystemEntries(folder)));
        Assert.Equal([(1, 3), (3, 3), (3, 9), (3, 10)], (await reader.ListAsync(stop))!.Select(one => (one.Time.Day, one.Time.Hour)));
    }

    [Fact]
    public async Task A_replaced_file_with_the_same_size_and_mtime_is_read_again_and_a_restore_that_cannot_fit_writes_nothing()
    {
        using var scratch = new ScratchFolder();
        var (data, stop) = (Directory.CreateDirectory(scratch.At("data")).FullName, TestContext.Current.CancellationToken);
        var access = new BackupAccess { Repository = scratch.At("repository"), Password = Encoding.UTF8.GetBytes(Password) };
        using var restic = new ResticClient(new(scratch.Path, TimeProvider.System), access);
        restic.Check(await restic.RunAsync(new(["init"]), stop));
        foreach (var version in "12")
        {
            // As in a new tree of clones.
            File.Delete($"{data}/table");
            await File.WriteAllTextAsync($"{data}/table", new string(version, 2 << 20), stop);
            File.SetLastWriteTimeUtc($"{data}/table", DateTime.UnixEpoch.AddYears(50));
            var writer = new BackupWriter(restic, new() { Id = "", Volume = Volume, History = "present" }) { InitCommand = "" };
            await writer.PrepareAsync(null!, RepositoryExpectation.FirstUse, stop);
            await writer.SaveAsync(data, TimeProvider.System.GetUtcNow(), stop);
        }

        var reader = new BackupReader(restic, Volume);
        var (snapshot, _) = await reader.ChooseAsync(null, null, stop);
        var target = Directory.CreateDirectory(scratch.At("target")).FullName;
        await CommandRunner.Machine.RunAsync($"mount -t tmpfs -o size=1m tmpfs {target}");
        try
        {
            var refusal = await Assert.ThrowsAnyAsync<IOException>(() => reader.RestoreAsync(snapshot, target, stop));
            Assert.Contains("and the restore needs 2.1 MB", refusal.Message, StringComparison.Ordinal);
            Assert.Empty(Directory.GetFileSystemEntries(target));
        }
        finally
        {
            await CommandRunner.Machine.RunAsync($"umount {target}");
        }

        await reader.RestoreAsync(snapshot, target, stop);
        Assert.Equal("2", string.Concat((await File.ReadAllTextAsync($"{target}/table", stop)).Distinct()));
    }

    /// <summary>Returns the task's container. The hook fails while the volume has no file <c>row</c>.</summary>
    private static Task<string> DeployWithHookAsync(OrchHost host) =>
        DeployAsync(host, $"to: {host.Root}/repository, schedule: '{Schedule}', before: [cp, /data/row, /data/dump]");

    private static async Task ResticAsync(OrchHost host, string password, params string[] arguments) => (await Shell.RunAsync(
        "restic", ["--no-cache", "--repo", $"{host.Root}/repository", .. arguments],
        environment: new Dictionary<string, string> { ["RESTIC_PASSWORD"] = password })).Succeeded();
}
