namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>The modules of community.docker, from the Debian package ansible.</summary>
public sealed class AnsibleTests
{
    [Fact]
    public async Task A_playbook_has_no_wrong_task_and_changes_nothing_the_second_time()
    {
        Assert.SkipUnless(
            File.Exists("/usr/lib/python3/dist-packages/ansible_collections/community/docker/MANIFEST.json"), "needs the package ansible");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("ansible_journey.py")]);
        journey.Finish();
    }
}
