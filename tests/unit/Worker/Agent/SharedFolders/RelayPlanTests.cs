using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.SharedFolders;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;

namespace Orchestrator.Tests.Unit.Worker.Agent.SharedFolders;

public sealed class RelayPlanTests
{
    private static readonly SharePaths Paths = new("/run/orch");
    private static readonly NodeId Primary = new("primary"), Client = new("client"), Standby = new("standby");
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly IPEndPoint Listen = IPEndPoint.Parse("0.0.0.0:2382");

    [Fact]
    public void Only_the_primary_and_the_nodes_with_tasks_may_connect_and_only_while_the_server_takes_clients()
    {
        Assert.Equal([Primary, Client], Assert.Single(ListServed(Role(Primary), "files")).Clients);
        Assert.Empty(ListServed(Role(Primary)));
    }

    [Fact]
    public void A_former_primary_serves_nobody_even_while_its_server_runs() => Assert.Empty(ListServed(Role(Client), "files"));

    [Theory]
    [InlineData(null, true)]
    [InlineData(24, true)]
    [InlineData(25, false)]
    public void Only_a_server_that_has_just_taken_over_waits_for_the_lost_primarys_locks(int? secondsAgo, bool waits)
    {
        var role = Role(Primary);
        var status = new VolumeStatus { ActiveEpoch = 1, TakenOverAt = Now - (secondsAgo * TimeSpan.FromSeconds(1)) };
        var record = role.Record with { Origin = new() { Kind = VolumeOriginKind.Failover }, Status = status };

        Assert.Equal(waits, ListServed(role with { Assignment = role.Assignment with { Volume = record } }, "files")[0].FollowsLoss);
    }

    [Theory]
    [InlineData("primary", "127.0.0.1:2382")]
    [InlineData("client", "[2001:db8::1]:2392")]
    public void A_mount_leads_to_the_port_beside_the_primarys_cluster_port(string node, string address) =>
        Assert.Equal(address, Assert.Single(RelayPlan.ListMounted([Role(new(node))], Listen, Paths, "/orch")).Address);

    [Fact]
    public void A_standby_without_a_task_mounts_nothing() =>
        Assert.Empty(RelayPlan.ListMounted([Role(Standby)], Listen, Paths, "/orch"));

    private static List<ServedFolder> ListServed(VolumeRole role, params string[] serving) =>
        RelayPlan.ListServed([role], serving.ToHashSet(), Paths, Now);

    private static VolumeRole Role(NodeId node) => new(node, new()
    {
        Volume = new()
        {
            Name = "files", Id = "id", Epoch = 1, Primary = Primary, Origin = new() { Kind = VolumeOriginKind.Existing },
            Standbys = [Standby], Share = new() { Clients = [Client] },
        },
        Addresses = new Dictionary<string, string> { [Primary.Value] = "[2001:db8::1]:2387" },
    });
}
