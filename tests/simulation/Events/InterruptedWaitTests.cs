using Orchestrator.Tests.Simulation.Advice;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Events;

/// <summary>A signal ends a command's wait, and not the cluster's work.</summary>
public sealed class InterruptedWaitTests
{
    [Fact]
    public async Task A_move_reaches_its_end()
    {
        await using var lab = await StartAsync();
        await VolumeCases.DeployAsync(lab, "data: follow");
        await lab.InterruptAsync($"volume move {Volume} host4");
        await lab.PassAsync(60);
        Assert.Equal(("host4", "precious"), (lab.Primary.Id.Value, Assert.Single(Features.Running(lab)).Observe().Files["data/row"]));
    }

    [Fact]
    public async Task A_backup_stays_requested()
    {
        await using var lab = await StartAsync();
        await VolumeCases.DeployAsync(lab, VolumeCases.Backup);
        await lab.InterruptAsync($"volume backup {Volume}");
        Assert.NotEqual(0ul, lab.State.Volumes[Volume].BackupRequest);
    }
}
