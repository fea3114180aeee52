using Orchestrator.Daemon.Identity;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class RemovedNodesTests
{
    [Fact]
    public void A_worker_learns_of_each_removal_once_and_of_all_in_a_new_session()
    {
        var scene = new Scene(nodes: 4);
        var (removed, dispatch) = (new RemovedNodes(), new DispatchScene(scene));
        Remove("node-3");
        Assert.Equal("node-3", Next());
        Remove("node-4");
        Assert.Equal("node-4", Next());

        Assert.Equal("node node-3 was removed from this cluster", removed.Refuse(new("node-3")));
        Assert.Null(removed.Refuse(new("node-1")));
        dispatch.Open(new("node-2"));
        Assert.Equal("node-3 node-4", Next());
        removed.Apply(new Assignments { SessionId = "restored", Sequence = 1, Complete = true });
        Assert.Null(removed.Refuse(new("node-3")));

        void Remove(string node) => Assert.Null(scene.Do(new RemoveNode(new(node), Force: true) { At = scene.Now }).Outcome.Refusal);

        string Next()
        {
            var message = dispatch[2].Next();
            removed.Apply(message!);
            return string.Join(' ', message!.RemovedNodes);
        }
    }
}
