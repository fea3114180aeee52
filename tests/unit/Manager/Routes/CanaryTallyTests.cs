using Orchestrator.Manager.Routes.Dispatch;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Dispatch;
using Orchestrator.Tests.Unit.Manager.Orchestration;

namespace Orchestrator.Tests.Unit.Manager.Routes;

/// <summary>A canary with a tenth of the requests, of which 5% may fail.</summary>
public sealed class CanaryTallyTests
{
    private readonly DeployScene web = new(3);
    private readonly CanaryTally tally = new();

    [Theory]
    [InlineData(9, 9, false)]
    [InlineData(10, 1, false)]
    [InlineData(10, 5, true)]
    [InlineData(1_000, 55, false)]
    [InlineData(1_000, 70, true)]
    public void A_canary_fails_only_if_its_share_of_errors_is_above_the_limit_beyond_chance(long requests, long errors, bool fails) =>
        Assert.Equal(fails, CanaryTally.Exceeds(requests, errors, 0.05));

    [Theory]
    [InlineData("rollback", UpdateState.RollbackCompleted, "web:1 web:1 web:1")]
    [InlineData("pause", UpdateState.Paused, "web:1 web:1 web:1")]
    public void The_errors_of_all_proxies_fail_the_update(string action, UpdateState state, string images)
    {
        Deploy(action);
        Assert.Null(Add(6, 3));
        Assert.Null(web.Do(new Turn([Add(6, 3)!]) { At = web.Scene.Now }));
        web.Pass(1);
        Assert.EndsWith(
            "6 of the canary's 12 requests have failed, more than 5%", web.Service.UpdateStatus!.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("web:2", web.Images, StringComparison.Ordinal);
        web.Pass(30);
        Assert.Equal((state, images), (web.State, web.Images));
    }

    [Fact]
    public void A_canary_with_data_keeps_running_and_loses_its_requests_by_a_failure_but_not_by_a_pause()
    {
        Deploy("pause", new Mount { Type = "bind", Source = "/data", Target = "/data" });
        var dispatch = new DispatchScene(web.Scene);
        Assert.Equal((3, 1), After(UpdateAction.Pause));
        After(UpdateAction.Resume);
        web.Do(new Turn([Add(20, 20)!]) { At = web.Scene.Now });
        web.Pass(5);
        Assert.Equal(((2, 0), "web:2 web:1 web:1"), (After(UpdateAction.Pause), web.Images));
        Assert.Equal((3, 1), After(UpdateAction.Resume));

        (int Backends, int Canaries) After(UpdateAction action)
        {
            Assert.Null(web.Control(action));
            web.Pass(5);
            dispatch.Synchronize();
            var sent = Assert.Single(dispatch[1].Proxy.Backends).Backends;
            return (sent.Count, sent.Count(backend => backend.IsCanary));
        }
    }

    [Fact]
    public void A_resumed_update_is_judged_by_its_new_requests()
    {
        Deploy("pause");
        web.Do(new Turn([Add(20, 20)!]) { At = web.Scene.Now });
        web.Pass(1);
        Assert.Null(web.Control(UpdateAction.Resume));
        web.Pass(5);
        Assert.Null(Add(20, 0));
        Assert.Equal((UpdateState.Updating, "web:2 web:1 web:1"), (web.State, web.Images));
        Assert.NotNull(Add(20, 20));
    }

    [Fact]
    public void Samples_that_cannot_be_true_and_those_after_the_promotion_are_ignored()
    {
        Deploy("pause");
        Assert.Null(Add(10, 1_000));
        web.Control(UpdateAction.Promote);
        Assert.Null(Add(100, 100));
    }

    [Fact]
    public void The_proxies_know_the_canary_and_its_weight_until_the_promotion()
    {
        Deploy("pause");
        var dispatch = new DispatchScene(web.Scene);
        dispatch.Synchronize();
        var sent = Assert.Single(dispatch[1].Proxy.Backends);
        Assert.Equal((10, 3), (sent.CanaryWeight, sent.Backends.Count));
        Assert.StartsWith(
            sent.Backends.Single(b => b.IsCanary).Address + "/", web.Serving[0].NetworksAttachments[0].Addresses[0],
            StringComparison.Ordinal);

        web.Control(UpdateAction.Promote);
        dispatch.Synchronize();
        sent = Assert.Single(dispatch[1].Proxy.Backends);
        Assert.Equal((null, 0), (sent.CanaryWeight, sent.Backends.Count(b => b.IsCanary)));
    }

    private FailCanary? Add(long requests, long errors) => tally.Add(web.Scene.State, new(web.Service.Id, requests, errors), web.Scene.Now);

    private void Deploy(string onFailure, params Mount[] mounts)
    {
        web.Run(Scene.Spec("web", 3) with
        {
            TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Mounts = mounts } },
            UpdateConfig = new() { Parallelism = 1, FailureAction = onFailure },
            Orch = new()
            {
                Routes = [new() { Host = "shop.test", Port = 80 }], Canary = new() { Replicas = 1, Weight = 10, MaxErrorShare = 0.05 },
            },
        });
        web.Deploy("web:2", seconds: 15);
    }
}
