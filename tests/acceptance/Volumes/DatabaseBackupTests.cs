using System.Text;
using System.Text.RegularExpressions;
using static Orchestrator.Tests.Acceptance.Volumes.LabPostgres;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The cluster and PostgreSQL come back from their backups.</summary>
public sealed class DatabaseBackupTests
{
    private const string Pushed = "host1:5000/team/tool:1";

    [Fact]
    public async Task After_the_loss_of_all_disks_the_swarm_comes_back_with_its_new_CA_its_images_and_one_instant_of_both_volumes()
    {
        using var folder = new ScratchFolder();
        var repository = folder.At("repository");
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await using var disks = await LabDisks.AttachAsync(lab);
        await lab.RolesAsync();
        await using var database = await DeployAsync(
            lab, $$"""{backup: {to: {{repository}}, password: password, schedule: "* * * * *"} }""", "node.role==manager");
        var (orch, deployedAt) = (lab.Orch(), TimeProvider.System.GetUtcNow());
        await File.WriteAllTextAsync(
            folder.At("password"), "saved by Notepad\r\n", Encoding.Unicode, TestContext.Current.CancellationToken);
        await orch.RunAsync($"secret create swarm_password {folder.At("password")}");
        await orch.RunAsync($"swarm update --backup-to {folder.At("swarm")} --backup-password swarm_password --backup-schedule @yearly");
        await orch.RunAsync("registry enable --copies 1");
        await orch.RunAsync($"tag busybox:latest {Pushed}");
        await orch.EventuallyAsync($"push {Pushed}");
        await Shell.EventuallyAsync(
            "the first snapshot", () => lab.GetAsync("host1", "/swarm"), swarm => swarm.TryGetProperty("BackupRepository", out _));
        await orch.RunAsync("swarm ca --rotate");
        var authority = await orch.RunAsync("swarm ca");
        await UntilSwarmIsSavedAsync(folder, orch);
        var saved = await Shell.EventuallyAsync(
            "backups of one instant", () => database.UntilAsync("a backup", one => one.Volume.Status.Backup?.SnapshotTime > deployedAt),
            both => both[0].Volume.Status.Backup!.SnapshotTime == both[1].Volume.Status.Backup!.SnapshotTime);
        await database.StopWritesAsync();

        await disks.PowerOffAsync([.. lab.Hosts]);
        await disks.FormatAsync("host1");
        await disks.PowerOnAsync("host1");
        await orch.ShowsAsync(
            $"swarm restore --from {folder.At("swarm")} --passphrase-file {folder.At("password")} --advertise-addr {lab.Address("host1")}",
            "Images that were loaded from the backup: 1");
        await orch.EventuallyAsync($"pull {Pushed}");
        Assert.Equal(authority, await orch.RunAsync("swarm ca"));
        await orch.RunAsync($"volume restore {saved[0].Volume.Name} {saved[0].Volume.Status.Backup!.Snapshot}");
        foreach (var (name, snapshot) in saved.Select(one => (one.Volume.Name, one.Volume.Status.Backup!.Snapshot)))
        {
            await CommandRunner.Machine.WithVariable("RESTIC_PASSWORD", Password)
                .RunAsync($"restic --repo {repository} --no-cache --no-lock restore {snapshot} --target {folder.At(name)}");
        }
        await database.AcceptReportedGapAsync();
        await database.CheckAsync();

        const string Query = "select id from rows order by id";
        var alone = await orch.RunAsync(
            $"run --detach --env POSTGRES_INITDB_WALDIR=/log --volume {folder.At(Data)}:/var/lib/postgresql/data "
            + $"--volume {folder.At(Log)}:/log {Image}");
        var restored = await orch.EventuallyAsync($"exec {alone} psql -qXAt -c '{Query}' postgres app");
        Assert.Equal(await database.QueryAsync(Query), restored.Split('\n'));
    }

    /// <summary>Waits until the leader's newest snapshot has the fingerprint that one on request gets, and removes the latter.</summary>
    private static async Task UntilSwarmIsSavedAsync(ScratchFolder folder, CommandRunner orch)
    {
        var restic = CommandRunner.Machine.With($"restic --repo {folder.At("swarm")} --password-file {folder.At("password")} --no-cache");
        var id = (await orch.RunAsync("swarm backup")).Split(' ')[2];
        var fingerprint = Regex.Match(await restic.RunAsync($"snapshots --no-lock --json {id}"), "state=[0-9a-f]+").Value;
        await restic.EventuallyAsync($"forget {id}");
        await restic.EventuallyAsync("snapshots --no-lock --json", fingerprint);
    }
}
