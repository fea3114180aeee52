using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Joining;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class IdentityHolderTests : IDisposable
{
    private static readonly NodeIdentity First = new()
    {
        NodeId = new("n1"), ClusterId = "c", Address = "192.0.2.1", Member = 7,
        Managers = [Peer("n1", "192.0.2.1:2377"), Peer("n2", "192.0.2.2:2377")],
    };

    private readonly string root = Directory.CreateTempSubdirectory("orch-identity").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    private static ManagerPeer Peer(string node, string address) => new() { NodeId = new(node), Address = address };

    [Fact]
    public void A_change_that_cannot_be_written_has_not_happened()
    {
        var identity = new IdentityHolder(new NodeIdentityFile(root), First);
        File.WriteAllText(Path.Combine(root, "swarm"), "in the way of the directory");
        Assert.ThrowsAny<IOException>(() => identity.Change(First with { Worker = true }));
        Assert.False(identity.Current.Worker);
    }

    [Fact]
    public void The_managers_are_written_when_they_change_and_never_forgotten()
    {
        var file = new NodeIdentityFile(root);
        var identity = new IdentityHolder(file, First);
        identity.KeepManagers([]);
        identity.KeepManagers([.. First.Managers]);
        Assert.Null(file.Read());
        identity.KeepManagers([Peer("n3", "192.0.2.3:2377")]);
        Assert.Equal("n3", Assert.Single(file.Read()!.Managers).NodeId.Value);
        Assert.Equal("n3", Assert.Single(identity.Current.Managers).NodeId.Value);
    }

    [Fact]
    public void The_intent_to_force_a_new_cluster_ends_in_memory_even_if_it_cannot_be_written()
    {
        var identity = new IdentityHolder(new NodeIdentityFile(root), First with { ForceNewCluster = true });
        File.WriteAllText(Path.Combine(root, "swarm"), "in the way of the directory");
        Assert.ThrowsAny<IOException>(identity.ClearForceNewCluster);
        Assert.False(identity.Current.ForceNewCluster);
    }

    [Fact]
    public void A_forced_new_cluster_has_this_manager_alone_at_its_old_port()
    {
        var forced = ForceNewClusterPlan.Make(First, new() { AdvertiseAddr = "192.0.2.9" }, []);
        Assert.True(forced.ForceNewCluster);
        Assert.Equal(("192.0.2.9", "192.0.2.9:2377"), (forced.Address, forced.ClusterAddr));
        Assert.Equal(new() { NodeId = new("n1"), Address = "192.0.2.9:2377", Member = 7 }, Assert.Single(forced.Managers));
        Assert.Equal(First.ClusterAddr, ForceNewClusterPlan.Make(First, new(), []).ClusterAddr);
        var refused = Assert.Throws<ApiException>(
            () => ForceNewClusterPlan.Make(First, new() { ListenAddr = "0.0.0.0:99", AdvertiseAddr = "nowhere0" }, []));
        Assert.Equal(["AdvertiseAddr", "ListenAddr"], refused.Problems.Select(p => p.Where).Order(StringComparer.Ordinal));
    }
}
