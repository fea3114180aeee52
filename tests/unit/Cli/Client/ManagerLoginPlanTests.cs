using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class ManagerLoginPlanTests
{
    private static readonly SshAddress First = At("root@a"), Second = At("admin@b:2222");
    private static readonly ContextCluster Known = new("c", "a", ["ssh://admin@b:2222", "ssh://root@10.0.0.3"]);

    [Theory]
    [InlineData("root@a", "ssh://admin@b:2222 ssh://root@10.0.0.3")]
    [InlineData("ann@alias", "ssh://ann@b:2222 ssh://ann@10.0.0.3")]
    [InlineData("alias", "ssh://admin@b:2222 ssh://10.0.0.3")]
    public void The_other_managers_get_their_labels_logins_with_the_contexts_own_user(string host, string others)
    {
        var (url, cluster) = new ManagerLoginPlan(At(host), null).Refresh(At(host), Listing("a"), hasHostFailed: false);
        Assert.Equal(($"ssh://{host}", "a", others), (url, cluster!.NodeId, string.Join(' ', cluster.Managers)));
    }

    [Fact]
    public void A_server_that_has_failed_is_tried_last_until_the_cluster_sees_it_again()
    {
        var (url, away) = new ManagerLoginPlan(First, Known).Refresh(Second, Listing("b"), hasHostFailed: true);
        var next = new ManagerLoginPlan(First, away);
        Assert.Equal((First.Url, "admin@b:2222 admin@10.0.0.3:2222 root@a"), (url, Names(next)));
        Assert.True(next.Refresh(Second, Listing("b", down: "a"), hasHostFailed: false).Cluster!.IsHostAway);
        Assert.False(next.Refresh(Second, Listing("b"), hasHostFailed: false).Cluster!.IsHostAway);
    }

    [Fact]
    public void The_context_gets_another_address_only_when_its_node_has_left()
    {
        var listing = Listing("b") with { Managers = [.. Listing("b").Managers.Skip(1)] };
        Assert.Equal(First.Url, new ManagerLoginPlan(First, Known).Refresh(Second, listing, hasHostFailed: true).Url);
        var (url, cluster) = new ManagerLoginPlan(First, Known).Refresh(Second, listing with { HasNode = false }, hasHostFailed: true);
        Assert.Equal((Second.Url, "b"), (url, cluster!.NodeId));
    }

    [Theory]
    [InlineData("root@a", "c", true)]
    [InlineData("root@a", "new", true)]
    [InlineData("root@a", "", false)]
    [InlineData("admin@b:2222", "c", true)]
    [InlineData("admin@b:2222", "other", false)]
    public void Another_server_has_to_be_a_manager_of_the_same_cluster(string server, string cluster, bool isAccepted) =>
        Assert.Equal(isAccepted, new ManagerLoginPlan(First, Known).Accepts(At(server), new() { ClusterId = cluster }));

    [Fact]
    public void A_label_that_is_no_plain_login_is_not_kept()
    {
        var listing = Listing("a") with { Managers = [new() { NodeId = "b", Login = "-oProxyCommand=id", Address = "$(id)" }] };
        Assert.Empty(new ManagerLoginPlan(First, null).Refresh(First, listing, hasHostFailed: false).Cluster!.Managers);
    }

    private static SshAddress At(string login) => SshAddress.Parse($"ssh://{login}")!;

    private static string Names(ManagerLoginPlan plan) => string.Join(' ', plan.Candidates.Select(candidate => candidate.Name));

    private static ManagerListing Listing(string from, string? down = null) => new()
    {
        ClusterId = "c",
        NodeId = from,
        HasNode = true,
        Managers =
        [
            new() { NodeId = "a", Login = "root@a", IsReady = down != "a" },
            new() { NodeId = "b", Login = "admin@b:2222", IsReady = true },
            new() { NodeId = "c", Address = "10.0.0.3", IsReady = true },
        ],
    };
}
