using System.Text;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;
using Orchestrator.Tests.Unit.Manager.Volumes;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>The changes of <c>web</c>, whose replicas write the volume <c>uploads</c>, in a cluster of three nodes.</summary>
public sealed class SplitVolumeTests
{
    private static readonly Mount Uploads = new() { Type = "volume", Source = "uploads", Target = "/uploads" };
    private static readonly Placement Preference = new() { Preferences = [new() { Spread = new() { SpreadDescriptor = "node.id" } }] };
    private static readonly Placement TwoOnEach = new() { MaxReplicas = 2 };

    private readonly ProblemScene scene = new(3);

    private Service Web => scene.Scene.State.ServiceIndex.Named("web")!;

    private List<ServiceTask> Serving => [.. scene.Scene.Tasks.Where(task => task.ServiceName == "web" && task.IsLive && task.IsServing)];

    [Theory]
    [InlineData("a placement preference")]
    [InlineData("max_replicas_per_node")]
    [InlineData("a port of the host")]
    public async Task A_spread_setting_is_refused_for_replicas_that_share_data_also_with_force(string setting)
    {
        Run(Spec(3));
        var spec = setting switch
        {
            "a placement preference" => Spec(3, Preference),
            "max_replicas_per_node" => Spec(3, TwoOnEach),
            _ => Scene.Publishing(Spec(3), new PortConfig { TargetPort = 80, PublishedPort = 80, PublishMode = "host" }),
        };

        AssertRefused($"gets its own volume uploads, because of {setting}, .*data: shared", await UpdateAsync(spec, "&force=1"));
    }

    [Fact]
    public async Task One_replica_may_get_the_setting_but_is_then_not_scaled_up()
    {
        Run(Spec(1));
        AssertAccepted("^$", await UpdateAsync(Spec(1, Preference)));
        AssertRefused("its own volume uploads", await UpdateAsync(Spec(3, Preference)));
        AssertAccepted("^$", await UpdateAsync(Spec(3, Preference, "local")));
    }

    [Fact]
    public async Task A_service_that_began_with_the_setting_is_not_scaled_up()
    {
        Run(Spec(1, Preference));
        AssertRefused("its own volume uploads", await UpdateAsync(Spec(3, Preference)));
    }

    [Fact]
    public async Task A_service_that_is_spread_already_is_scaled_up()
    {
        Run(Spec(3, Preference));
        AssertAccepted("^$", await UpdateAsync(Spec(6, Preference)));
        Assert.Equal(3, Serving.DistinctBy(task => task.NodeId).Count());
    }

    [Fact]
    public async Task A_service_that_an_earlier_release_has_spread_is_updated_and_started_as_before()
    {
        Run(Spec(3));
        scene.Update(Web.Id, _ => Spec(6, Preference));
        scene.Obey();
        AssertAccepted("^$", await UpdateAsync(Scene.WithImage(Spec(7, Preference), "web:2")));

        var running = scene.Scene.State;
        var stopped = running with { Services = running.Services.SetItem(Web.Id, Web with { IsStopped = true, Spec = Web.Spec with { } }) };
        Assert.Empty(new SplitVolumePlan(stopped, running, new UpdateService(Web.Id, 0, Web.Spec, false) { At = default }).List([]));
    }

    [Fact]
    public async Task Replicas_that_have_the_setting_and_are_still_on_one_node_are_updated_but_not_scaled_up()
    {
        Run(Spec(3));
        scene.Update(Web.Id, _ => Spec(3, Preference));
        scene.Obey();
        AssertAccepted("gets its own volume uploads", await UpdateAsync(Scene.WithImage(Spec(3, Preference), "web:2")));
        AssertRefused("gets its own volume uploads", await UpdateAsync(Spec(6, Preference)));
        AssertAccepted("^$", await UpdateAsync(Spec(6)));
        Assert.Equal((6, 1), (Serving.Count, Serving.DistinctBy(task => task.NodeId).Count()));
    }

    [Fact]
    public async Task A_rollback_to_the_setting_is_refused()
    {
        Run(Spec(1));
        scene.Update(Web.Id, _ => Spec(3, Preference));
        scene.Update(Web.Id, _ => Spec(3));
        scene.Obey();
        AssertRefused("its own volume uploads", await UpdateAsync(Web.Spec, "&rollback=previous"));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void The_node_s_response_decides_whether_a_volume_has_data(bool isWritten, bool refuses)
    {
        Run(Spec(3));
        var volume = scene.Scene.State.Volumes["uploads"];
        scene.Scene.Report(volume, volume.Status with { IsWritten = false });
        var template = Spec(3).TaskTemplate;
        var members = template with { ContainerSpec = template.ContainerSpec! with { Hostname = "web-{{.Task.Slot}}" } };
        var plan = Plan(Spec(3) with { TaskTemplate = members });
        Assert.Equal("uploads", Assert.Single(plan.BuildQuery()!.Volumes).Name);

        PathReport report = new() { NodeId = volume.Primary.Value, Volumes = [new("uploads") { UnwrittenParts = isWritten ? [] : [""] }] };
        Assert.Equal(refuses, Assert.Single(plan.List([report])).Refuses);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_spread_or_global_service_does_not_lose_a_volume_that_all_nodes_mount(bool isGlobal)
    {
        Run(Scene.Spec("first"));
        scene.Do(new RemoveService(new("first")) { At = scene.Scene.Now });
        var mode = isGlobal ? new ServiceMode { Global = new() } : Spec(3).Mode;
        scene.Create(Spec(3, Preference, "shared") with { Mode = mode });

        Assert.True(Assert.Single(Plan(Spec(3, Preference) with { Mode = mode }).List([])).Refuses);
        Assert.Empty(Plan(Spec(3, Preference, "local") with { Mode = mode }).List([]));
        Assert.Empty(Plan(Scene.WithImage(Web.Spec, "web:2")).List([]));
    }

    [Fact]
    public async Task Beside_another_writer_a_preference_has_no_effect_and_a_limit_must_not_stop_replicas()
    {
        Run(Spec(6));
        Run(Scene.Spec("worker"));

        AssertRefused("share volume uploads with worker, so only 2 of 6 can run", await UpdateAsync(Spec(6, TwoOnEach)));
        AssertAccepted("stay on one node in spite of a placement preference.*data: shared", await UpdateAsync(Spec(6, Preference)));
        Assert.Equal((6, 1), (Serving.Count, Serving.DistinctBy(task => task.NodeId).Count()));

        var worker = scene.Scene.State.ServiceIndex.Named("worker")!;
        AssertRefused("each node that runs web gets its own", await UpdateAsync(Scene.Spec("worker"), service: worker));
        var removal = new RemoveService(worker.Id) { At = scene.Scene.Now };
        var removed = CommandApplier.DryRun(scene.Scene.State, removal).State;
        Assert.False(Assert.Single(new SplitVolumePlan(scene.Scene.State, removed, removal).List([])).Refuses);
    }

    [Fact]
    public async Task Replicas_that_do_not_fit_beside_their_volume_are_not_advised_to_add_a_node()
    {
        Run(Scene.Spec("worker"));
        Run(Spec(2, TwoOnEach));

        AssertAccepted("so only 2 of 3 can run", await UpdateAsync(Spec(3, TwoOnEach)));

        var problem = Assert.Single(scene.Problems).Rendered();
        Assert.Equal("scale down, or let the replicas leave the node of their volume with \"data: shared\"", problem.Advice);
        Assert.DoesNotContain("release", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Autoscaled_replicas_stay_with_their_volume()
    {
        Run(Spec(1));
        AssertAccepted("^$", await UpdateAsync(Autoscaled(Spec(1))));
        scene.Do(new SetAutoscaleStatus(Web.Id, Web.SpecVersion.Index, 4, "load", null) { At = scene.Scene.Now });
        scene.Obey();
        Assert.Equal(Enumerable.Repeat(scene.Scene.State.Volumes["uploads"].Primary, 4), Serving.Select(task => task.NodeId));
        Assert.Empty(scene.Problems);
    }

    [Fact]
    public async Task Replicas_that_have_a_volume_on_each_node_are_not_autoscaled()
    {
        Run(Spec(3, Preference));
        AssertRefused("autoscaling of web above 1 replica would divide", await UpdateAsync(Autoscaled(Spec(3))));
    }

    private static ServiceSpec Autoscaled(ServiceSpec spec) =>
        spec with { Orch = new() { Autoscale = new() { Min = 2, Max = 4, Cpu = 70 } } };

    private static ServiceSpec Spec(ulong replicas, Placement? placement = null, string? data = null)
    {
        var options = data is null ? null : new VolumeOptions { Labels = new Dictionary<string, string> { [VolumeLabels.Data] = data } };
        var spec = VolumeAffinityTests.WithMount(Scene.Spec("web", replicas), Uploads with { VolumeOptions = options });
        return spec with { TaskTemplate = spec.TaskTemplate with { Placement = placement } };
    }

    private static void AssertRefused(string pattern, ApiCall call)
    {
        Assert.Equal(409, call.Status);
        Assert.Matches(pattern, FileScene.MessageOf(call));
    }

    private static void AssertAccepted(string warnings, ApiCall call)
    {
        Assert.True(call.Status == 200, call.Text);
        var all = ModelJson.Read<ServiceUpdateReply>(call.Bytes).Warnings;
        Assert.Matches(warnings, string.Join(' ', all.Where(warning => warning.StartsWith("WARNING", StringComparison.Ordinal))));
    }

    private void Run(ServiceSpec spec)
    {
        scene.Create(spec.Name == "web" ? spec : VolumeAffinityTests.WithMount(spec, Uploads));
        scene.Obey();
    }

    private SplitVolumePlan Plan(ServiceSpec spec)
    {
        var update = new UpdateService(Web.Id, Web.Version.Index, spec, false) { At = scene.Scene.Now };
        return new(scene.Scene.State, CommandApplier.DryRun(scene.Scene.State, update).State, update);
    }

    private async Task<ApiCall> UpdateAsync(ServiceSpec spec, string query = "", Service? service = null)
    {
        var path = $"/services/{spec.Name}/update?version={(service ?? Web).Version.Index}{query}";
        var call = await scene.SendAsync("POST", path, Encoding.UTF8.GetString(ModelJson.Write(spec)));
        scene.Obey();
        return call;
    }
}
