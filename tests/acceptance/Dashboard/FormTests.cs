using Orchestrator.Tests.Acceptance.Clients;

namespace Orchestrator.Tests.Acceptance.Dashboard;

/// <summary>The forms that deploy a stack, in Chromium, through the dashboard that three managers serve.</summary>
public sealed class FormTests
{
    [Fact]
    public Task A_pasted_file_is_never_lost_and_deploys_only_what_was_shown() => TakeAsync("paste_journey.js");

    [Fact]
    public Task A_private_repository_is_previewed_watched_and_edited()
    {
        Assert.SkipUnless(ClientPrograms.Has("git") && File.Exists("/usr/sbin/sshd"), "needs the packages git and openssh-server");
        return TakeAsync("git_journey.js");
    }

    private static async Task TakeAsync(string script)
    {
        await using var lab = await LabCluster.UpAsync(3);
        await using var journey = await Journey.BeginAsync();
        journey.IsOnMachine = true;
        journey.Limit *= 2;
        await BrowserJourney.TakeAsync(
            journey, ["nsenter", $"--net=/proc/{lab.State.Switch!.Process.Pid}/ns/net", "node"], script,
            ("LAB_ROOT", lab.Root), ("LAB_NAME", lab.Name), ("LAB_SOCKET", lab.Socket("host3")));
    }
}
