namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class RemovedSettingTests
{
    /// <summary>The manager knows the command line by the headers that it sends.</summary>
    [Fact]
    public async Task The_command_line_removes_a_volumes_setting_by_leaving_it_out()
    {
        const string Mount = "source=data,target=/data";
        await using var lab = await LabCluster.UpAsync(1);
        await lab.RunAsync(
            "host1", "service", "create", "-d", "--name=db", "--replicas=0", "--mount", $"{Mount},volume-label=orch.copies=1", "busybox");
        await lab.RunAsync("host1", "service", "update", "-d", "--mount-add", Mount, "db");
        Assert.DoesNotContain(
            "orch.copies", await lab.RunAsync("host1", "service", "inspect", "-f", "{{json .Spec}}", "db"), StringComparison.Ordinal);
    }
}
