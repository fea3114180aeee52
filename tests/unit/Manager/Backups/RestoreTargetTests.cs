using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Backups;

public sealed class RestoreTargetTests : VolumeScene
{
    [Fact]
    public void A_restore_on_a_node_that_cannot_take_the_volume_names_one_that_can()
    {
        Begin(VolumeDataMode.Follow);
        Lose();
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        var restore = new RestoreVolume("data", "new", "latest", First, new() { To = "/backups", Password = "password" })
        {
            At = Scene.Now, Rules = 8,
        };
        Assert.EndsWith("add --node host-2", Scene.Do(restore).Outcome.Refusal!.Message, StringComparison.Ordinal);
        Do(restore with { Node = Second });
    }
}
