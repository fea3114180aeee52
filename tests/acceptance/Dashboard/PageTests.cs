using Orchestrator.Tests.Acceptance.Clients;
using Orchestrator.Tests.Acceptance.Volumes;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>The pages of the dashboard that the managers serve follow the cluster and the user's rights, without a reload.</summary>
public sealed class PageTests
{
    private const string SwitchAddress = "192.168.200.1";

    [Fact]
    public async Task Volumes_are_moved_and_backed_up_to_S3_and_SFTP_and_restored()
    {
        Assert.SkipUnless(ClientPrograms.Has("restic"), "restic is not on this machine");
        await using var lab = await LabCluster.UpAsync(3);
        await using var s3 = await BackupServer.StartAsync(new BackupServer.Place(AtSwitch(lab), $"{lab.Root}/s3", SwitchAddress), "s3");
        await using var sftp =
            await BackupServer.StartAsync(new BackupServer.Place(AtSwitch(lab), $"{lab.Root}/sftp", SwitchAddress), "sftp");
        await TakeAsync(
            lab, "volume_journey.js", ("S3_REPOSITORY", s3.Repository), ("S3_KEYS", s3.Keys), ("S3_PID", $"{s3.Pid}"),
            ("SFTP_REPOSITORY", sftp.Repository), ("SFTP_KEYS", sftp.Keys));
    }

    [Fact]
    public async Task A_shared_folder_is_described_as_one_and_the_loss_of_its_node_is_one_problem()
    {
        Assert.SkipUnless(ClientPrograms.Has("restic") && File.Exists("/usr/sbin/glusterfsd"), "needs restic and glusterfs-client");
        await using var lab = await LabCluster.UpAsync(3);
        await TakeAsync(lab, "folder_journey.js");
    }

    [Fact]
    public async Task Buttons_follow_the_role_and_pages_follow_tasks_that_end()
    {
        await using var lab = await LabCluster.UpAsync(1);
        await TakeAsync(lab, "follow_journey.js");
    }

    private static string[] AtSwitch(LabCluster lab) => ["nsenter", $"--net=/proc/{lab.State.Switch!.Process.Pid}/ns/net"];

    private static async Task TakeAsync(LabCluster lab, string script, params IEnumerable<(string Name, string Value)> more)
    {
        await using var journey = await Journey.BeginAsync();
        journey.IsOnMachine = true;
        await BrowserJourney.TakeAsync(
            journey, [.. AtSwitch(lab), "node"], script,
            [("LAB_ROOT", lab.Root), ("LAB_NAME", lab.Name), ("LAB_SOCKET", lab.Socket("host1")), .. more]);
    }
}
