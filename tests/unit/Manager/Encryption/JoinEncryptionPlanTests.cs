using Orchestrator.Manager.Encryption;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Encryption;

public sealed class JoinEncryptionPlanTests
{
    private readonly WireGuardScene scene = new(1);

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.2", null, false)]
    [InlineData("10.0.0.1", "198.51.100.2", "10.0.0.2", false)]
    [InlineData("10.0.0.1", "198.51.100.2", null, true)]
    [InlineData("10.0.0.1", "2001:db8::2", null, true)]
    [InlineData("198.51.100.1", "10.0.0.2", null, true)]
    public void A_public_data_path_of_either_side_needs_encryption(string own, string joining, string? dataPath, bool isNeeded)
    {
        var (state, id) = (scene.Scene.State, WireGuardScene.Id(1));
        state = state with { Nodes = state.Nodes.SetItem(id, state.Nodes[id] with { DataPathAddr = own }) };

        var need = JoinEncryptionPlan.Decide(state, At(joining) with { DataPathAddr = dataPath });
        Assert.Equal(isNeeded ? JoinEncryption.Needed : JoinEncryption.Settled, need);
    }

    [Fact]
    public void The_node_waits_until_the_encryption_is_in_force()
    {
        scene.Do(scene.Update(new() { Enabled = true }));
        Assert.Equal(JoinEncryption.Pending, JoinEncryptionPlan.Decide(scene.Scene.State, At("198.51.100.2")));
        scene.Settle();
        Assert.Equal(JoinEncryption.Settled, JoinEncryptionPlan.Decide(scene.Scene.State, At("198.51.100.2")));
    }

    [Fact]
    public void An_operator_s_no_stands()
    {
        scene.Do(scene.Update(new() { Enabled = false }));
        Assert.Equal(JoinEncryption.Settled, JoinEncryptionPlan.Decide(scene.Scene.State, At("198.51.100.2")));
    }

    private static Node At(string address) => new() { Id = new("joining"), Spec = new(), Status = new() { Addr = address } };
}
