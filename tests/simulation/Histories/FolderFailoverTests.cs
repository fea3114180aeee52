using Orchestrator.Tests.Simulation.Advice;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>A written folder of the project with a standby copy, as the README has it.</summary>
public sealed class FolderFailoverTests : IAsyncLifetime
{
    private AdviceLab lab = null!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for the attributes trusted.*");
        lab = await AdviceLab.StartAsync();
        await lab.WriteAsync("project/data/index", "code");
        await lab.DeployWebAsync("volumes: ['./data:/app/data']", "x-orch: {volumes: {copies: 1, every: 2s}}");
        await lab.WriteRowAsync();
        await lab.PassAsync(10);
    }

    public ValueTask DisposeAsync() => lab?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task The_prediction_for_the_loss_of_its_node_is_a_failover_also_after_one()
    {
        await AssertSurvivesAsync();
        var former = lab.Primary;
        former.PowerOff();
        await lab.PassAsync(180);
        former.PowerOn();
        await lab.PassAsync(60);
        Assert.NotEqual(former, lab.Primary);
        await AssertSurvivesAsync();
    }

    private async Task AssertSurvivesAsync()
    {
        var predicted = await lab.TryAsync(["what-if", "--lose", lab.Primary.Id.Value]);
        Assert.Matches(@"app_web\.1 +moves ", predicted.Output);
        Assert.Contains("The cluster survives.", predicted.Output, StringComparison.Ordinal);
    }
}
