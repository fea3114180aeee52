using Orchestrator.Manager;
using Orchestrator.Manager.Raft.Core;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager;

public sealed class OutdatedManagersTests
{
    private static readonly PeerId Peer = new(2);

    [Theory]
    [InlineData("0.13.0", null, true)]
    [InlineData("0.13.0", Release.Version, false)] // all daemons were stopped and upgraded
    [InlineData("0.15.0", null, false)]
    public void Only_a_manager_that_still_runs_an_older_release_gives_no_vote_and_gets_no_change(string stored, string? named, bool isRefused)
    {
        var scene = new Scene(1);
        var node = Scene.NodeOf(2, NodeRole.Manager);
        scene.Do(new JoinNode(node with { Description = new() { Engine = new() { EngineVersion = stored } } }) { At = scene.Now });
        var outdated = new OutdatedManagers(() => scene.State);

        outdated.Heard(Peer, node.Id, release: null);
        outdated.Heard(Peer, node.Id, named);

        Assert.Equal(isRefused, outdated.Refuse(Peer) is not null);
        var ignored = Enum.GetValues<MessageKind>().Where(kind => outdated.IsVoteOfOne(new() { Kind = kind, From = Peer }));
        Assert.Equal(isRefused ? [MessageKind.PreVoteReply, MessageKind.VoteReply] : [], ignored);
    }
}
