using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>A task behind a proxy that polls the API runs on until the proxy has polled again.</summary>
public sealed class DelayedStopTests
{
    private const string Traefik = "traefik.http.services.web.loadbalancer.server.port=80";

    private readonly Scene scene = new();
    private DispatchScene dispatch;
    private ServiceId web;

    public DelayedStopTests()
    {
        scene.Network("front");
        dispatch = new(scene);
    }

    private int Running
    {
        get
        {
            dispatch.Synchronize();
            return dispatch[1].DesiredStates.Count(task =>
                task.Value == TaskState.Running && scene.State.Tasks[task.Key].ServiceId == web);
        }
    }

    [Theory]
    [InlineData(Traefik, 20)]
    [InlineData("Traefik.Enable=true traefik.swarm.lbswarm=false", 20)]
    [InlineData("caddy=shop.example caddy.reverse_proxy={{upstreams}}", 35)]
    [InlineData("orch.deregistration-delay=1m30s", 90)]
    [InlineData(Traefik + " orch.deregistration-delay=3s", 3)]
    public void The_task_loses_its_traffic_at_once_and_stops_after_the_delay(string labels, int seconds)
    {
        ScaleDown(labels, to: 1);
        Assert.Equal(2, Running);
        Assert.Single(dispatch[1].Endpoints.VirtualAddresses.Single().Backends);
        Assert.Equal(TimeSpan.FromSeconds(seconds), dispatch.Dispatch.WakeAt);
        dispatch.Now = TimeSpan.FromSeconds(seconds) - TimeSpan.FromTicks(1);
        Assert.Equal(2, Running);
        dispatch.Now = TimeSpan.FromSeconds(seconds);
        Assert.Equal(1, Running);
    }

    [Theory]
    [InlineData("team=shop")]
    [InlineData(Traefik + " traefik.enable=false")]
    [InlineData(Traefik + " traefik.swarm.lbswarm=true")]
    [InlineData(Traefik + " orch.deregistration-delay=0")]
    public void A_service_that_no_polling_proxy_uses_has_no_delay(string labels)
    {
        ScaleDown(labels, to: 1);
        Assert.Equal(1, Running);
    }

    [Theory]
    [InlineData("--providers.swarm.refreshSeconds=60", 65)]
    [InlineData("--providers.docker.swarmModeRefreshSeconds 1m", 65)]
    [InlineData("env TRAEFIK_PROVIDERS_SWARM_REFRESHSECONDS=30s traefik", 35)]
    [InlineData("--providers.swarm.refreshseconds=1", 20)]
    [InlineData("--providers.swarm.refreshseconds=99999999999999999999999999999999", 20)]
    [InlineData("--providers.swarm.refreshseconds=24h", 600)]
    public void A_longer_interval_of_the_cluster_s_traefik_makes_the_delay_longer(string arguments, int seconds)
    {
        var container = new ContainerSpec { Image = "traefik:3", Args = arguments.Split(' ') };
        scene.Create(Scene.Spec("proxy") with { TaskTemplate = new() { ContainerSpec = container } });
        ScaleDown(Traefik, to: 1);
        Assert.Equal(2, Running);
        Assert.Equal(TimeSpan.FromSeconds(seconds), dispatch.Dispatch.WakeAt);
    }

    [Fact]
    public void The_last_tasks_have_no_delay()
    {
        ScaleDown(Traefik, to: 0);
        Assert.Equal(0, Running);
    }

    [Fact]
    public void Removing_the_service_ends_the_delay()
    {
        ScaleDown(Traefik, to: 1);
        Assert.Equal(2, Running);
        scene.Do(new RemoveService(web) { At = scene.Now });
        scene.Settle();
        Assert.Equal(0, Running);
    }

    [Fact]
    public void A_new_leader_keeps_the_task_for_the_delay_too()
    {
        ScaleDown(Traefik, to: 1);
        dispatch = new(scene);
        Assert.Equal(2, Running);
        dispatch.Now = TimeSpan.FromSeconds(20);
        Assert.Equal(1, Running);
    }

    [Theory]
    [InlineData("20")]
    [InlineData("-1s")]
    [InlineData("11m")]
    public void An_invalid_delay_is_refused(string delay) => Assert.Equal(
        "the label orch.deregistration-delay must be a duration of at most 10m, such as 20s",
        Assert.Single(ServiceSpecValidation.Check(Spec($"orch.deregistration-delay={delay}"))).Message);

    private static ServiceSpec Spec(string labels) => Scene.On(Scene.Spec("web", 2), "front") with
    {
        Labels = labels.Split(' ').Select(label => label.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]),
    };

    private void ScaleDown(string labels, ulong to)
    {
        web = scene.Create(Spec(labels));
        scene.Settle();
        scene.Obey();
        dispatch.Synchronize();
        scene.Update(web, s => s with { Mode = new() { Replicated = new() { Replicas = to } } });
        scene.Settle();
    }
}
