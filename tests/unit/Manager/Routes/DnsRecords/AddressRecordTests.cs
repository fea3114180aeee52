using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using static Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.RecordScene;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords;

public sealed class AddressRecordTests
{
    private readonly RecordScene scene = new();

    [Fact]
    public void A_new_route_gets_all_addresses_and_a_lost_node_leaves_them_but_never_the_last()
    {
        Serve();
        foreach (var (node, left) in new[] { (2, "13"), (3, "1"), (1, "1") })
        {
            scene.Cluster.Lose(new($"node-{node}"));
            scene.RunFor(1);
            Assert.Equal(left, scene.Served);
        }
    }

    [Fact]
    public void A_node_whose_proxy_does_not_run_leaves_and_one_with_a_bad_route_stays()
    {
        Serve();
        scene.Cluster.Register(2, new NodeCondition { Type = ConditionTypes.ProxyFailing, Subject = ProxySubjects.Process, Message = "no" });
        scene.Cluster.Register(3, new NodeCondition { Type = ConditionTypes.ProxyFailing, Subject = ProxySubjects.Routes, Message = "no" });
        scene.RunFor(1);
        Assert.Equal("13", scene.Served);
    }

    [Fact]
    public void A_node_that_flaps_returns_later_each_time()
    {
        Serve();
        foreach (var delay in new[] { 15, 60, 240 })
        {
            scene.Cluster.Lose(new("node-2"));
            scene.RunFor(5);
            scene.Cluster.Register(2);
            scene.RunFor(delay - 1);
            Assert.Equal("13", scene.Served);
            scene.RunFor(3);
            Assert.Equal("123", scene.Served);
        }
    }

    [Fact]
    public void A_new_leader_changes_nothing_that_is_right()
    {
        Serve();
        scene.ChangeLeader();
        scene.RunFor(60);
        Assert.Equal(3, scene.Calls);
    }

    [Fact]
    public void Existing_records_are_a_problem_until_they_are_adopted_and_those_of_a_CDN_are_never_touched()
    {
        scene.Zone[Host] = ["192.0.2.2"];
        scene.Zone["cdn.example"] = ["192.0.2.2", "203.0.113.9"];
        scene.AddRoutes(Host, "cdn.example");
        scene.RunFor(30);
        Assert.Equal(0, scene.Calls);
        Assert.Equal(["AddressRecordsForeign", "AddressRecordsNotAdopted"], scene.Cluster.Codes.Order(StringComparer.Ordinal));

        scene.SetMode("adopt");
        scene.RunFor(30);

        Assert.Equal(("123", 2), (scene.Served, scene.Zone["cdn.example"].Count));
        Assert.Equal(["AddressRecordsForeign"], scene.Cluster.Codes);
    }

    [Fact]
    public void A_dead_node_leaves_at_once_while_new_names_wait_for_the_providers_rate()
    {
        Serve();
        scene.AddRoutes("many", Enumerable.Range(0, 90).Select(n => $"z{n}.example"));
        scene.RunFor(5);
        scene.Cluster.Lose(new("node-2"));
        scene.RunFor(1);
        Assert.Equal("13", scene.Served);
        Assert.Contains(scene.Zone.Values, addresses => addresses.Count == 0);
    }

    [Fact]
    public void Earlier_failures_do_not_delay_the_removal_of_a_dead_node()
    {
        Serve();
        scene.Failure = "503";
        scene.Label(3, "192.0.2.4");
        scene.RunFor(600);
        scene.Failure = null;
        scene.Cluster.Lose(new("node-2"));
        scene.RunFor(1);
        Assert.Equal("14", scene.Served);
    }

    [Fact]
    public void A_failure_is_one_problem_for_all_names_and_is_retried_ever_more_slowly()
    {
        scene.Failure = "403";
        scene.AddRoutes(Host, "blog.example");
        scene.RunFor(600);
        Assert.Equal(["AddressRecordsFailing"], scene.Cluster.Codes);
        Assert.InRange(scene.Calls, 6, 60);

        scene.Failure = null;
        scene.RunFor(300);

        Assert.Equal("123", scene.Served);
        Assert.Empty(scene.Cluster.Codes);
    }

    [Fact]
    public void A_record_that_somebody_has_deleted_is_made_again_and_reported()
    {
        Serve();
        scene.Zone[Host].Remove("192.0.2.3");
        scene.RunFor(16 * 60);
        Assert.Equal(("123", "AddressRecordsFailing"), (scene.Served, scene.Cluster.Codes.Single()));
        scene.RunFor(16 * 60);
        Assert.Empty(scene.Cluster.Codes);
    }

    [Fact]
    public void The_records_of_a_removed_route_stay_for_two_minutes()
    {
        var web = Serve();
        scene.Cluster.Do(new RemoveService(web) { At = scene.Scene.Now });
        scene.RunFor(110);
        Assert.Equal("123", scene.Served);
        scene.RunFor(20);
        Assert.Equal(("", 0), (scene.Served, scene.Scene.State.AddressRecords.Count));
    }

    [Fact]
    public void Many_names_keep_to_the_providers_rate_and_those_below_a_wildcard_need_no_call()
    {
        scene.AddRoutes([.. Enumerable.Range(0, 50).SelectMany(n => new[] { $"a{n}.example", $"a{n}.shop.example" }), "*.shop.example"]);
        scene.RunFor(60);
        Assert.InRange(scene.Calls, 60, 93);
        scene.RunFor(200);
        Assert.Equal(51 * 3, scene.Calls);
    }

    private ServiceId Serve()
    {
        var web = scene.AddRoutes(Host);
        scene.RunFor(1);
        Assert.Equal("123", scene.Served);
        return web;
    }
}
