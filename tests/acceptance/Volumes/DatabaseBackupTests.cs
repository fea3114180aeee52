using static Orchestrator.Tests.Acceptance.Volumes.LabPostgres;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The cluster and PostgreSQL come back from their backups.</summary>
public sealed class DatabaseBackupTests
{
    [Fact]
    public async Task After_the_loss_of_all_disks_orch_and_restic_alone_restore_one_instant_of_both_volumes()
    {
        using var folder = new ScratchFolder();
        var repository = folder.At("repository");
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await using var disks = await LabDisks.AttachAsync(lab);
        await lab.RolesAsync();
        await using var database = await DeployAsync(
            lab, $$"""{backup: {to: {{repository}}, password: password, schedule: "* * * * *"} }""", "node.role==manager");
        var (orch, deployedAt) = (lab.Orch(), TimeProvider.System.GetUtcNow());
        await orch.RunAsync($"swarm update --backup-to {repository} --backup-password pg_password");
        await orch.RunAsync("swarm backup");
        await orch.RunAsync($"save --output {folder.At("image.tar")} {Image}");
        var saved = await Shell.EventuallyAsync(
            "backups of one instant", () => database.UntilAsync("a backup", one => one.Volume.Status.Backup?.SnapshotTime > deployedAt),
            both => both[0].Volume.Status.Backup!.SnapshotTime == both[1].Volume.Status.Backup!.SnapshotTime);
        await database.StopWritesAsync();

        await disks.PowerOffAsync([.. lab.Hosts]);
        await disks.FormatAsync("host1");
        await disks.PowerOnAsync("host1");
        await orch.RunAsync($"load --input {folder.At("image.tar")}");
        await File.WriteAllTextAsync(folder.At("password"), Password, TestContext.Current.CancellationToken);
        await orch.RunAsync(
            $"swarm restore --from {repository} --passphrase-file {folder.At("password")} --advertise-addr {lab.Address("host1")}");
        foreach (var (name, snapshot) in saved.Select(one => (one.Volume.Name, one.Volume.Status.Backup!.Snapshot)))
        {
            await orch.RunAsync($"volume restore {name} {snapshot}");
            await CommandRunner.Machine.WithVariable("RESTIC_PASSWORD", Password)
                .RunAsync($"restic --repo {repository} --no-cache --no-lock restore {snapshot} --target {folder.At(name)}");
            await CommandRunner.Machine.RunAsync($"chown 70:70 {folder.At(name)}");
        }
        await database.AcceptReportedGapAsync();
        await database.CheckAsync();

        const string Query = "select id from rows order by id";
        var alone = await orch.RunAsync($"run --detach --volume {folder.At(Data)}:/data --volume {folder.At(Log)}:/log {Image}");
        Assert.Equal(await database.QueryAsync(Query), (await orch.EventuallyAsync($"exec {alone} psql -qXAt -c '{Query}'")).Split('\n'));
    }
}
