using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent;

public sealed partial class NodeAgentTests
{
    [Fact]
    public async Task A_network_that_could_not_be_made_rejects_its_tasks_with_the_reason_and_is_made_for_the_first_after_that_is_gone()
    {
        await using var node = new TestNode();
        var network = new Orchestrator.Shared.Model.Network { Name = "net", Id = new NetworkId("n000000000000000000000001") };
        await FakeHost.UntilAsync(() => node.Manager.Sessions > 0, "the host has started");
        node.Host.Networks.NetworkRefusal = "network net: subnet 10.9.0.0/24 overlaps the host's route 10.9.0.0/16 on eth1";
        node.Manager.Send(complete: true, [TestNode.Assign(1, network: network)], networks: [network]);
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(1)) == TaskState.Rejected, "it is rejected");
        Assert.Equal(node.Host.Networks.NetworkRefusal, node.Manager.Last[TestNode.Id(1)].Err);
        Assert.True(node.Manager.Last[TestNode.Id(1)].RangeTaken);
        node.Host.Networks.NetworkRefusal = null;
        node.Manager.Send(complete: false, [TestNode.Assign(2, network: network)]); // the manager has sent the network already
        await FakeHost.UntilAsync(() => node.Manager.States.GetValueOrDefault(TestNode.Id(2)) == TaskState.Running, "the next runs");
        Assert.Contains(network.Id.Value, node.Host.Networks.Networks.Keys);
    }
}
