using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>A database has its volume on node 1, which is the fuller node: the spread alone would choose node 2.</summary>
public sealed class VolumeAffinityTests
{
    private static readonly NodeId Home = new("node-1");
    private static readonly NodeId Other = new("node-2");
    private static readonly Mount Data = new() { Type = "volume", Source = "data", Target = "/data" };
    private readonly Scene scene = new(2);
    private ServiceId db;

    private ServiceTask Live => scene.Tasks.Single(t => t.ServiceId == db && t.DesiredState <= TaskState.Running);

    [Theory]
    [InlineData(null)]
    [InlineData("start-first")]
    public void Updates_forced_updates_and_rollbacks_stay_with_the_volume(string? order)
    {
        Begin(spec => spec with { UpdateConfig = new() { Order = order } });
        Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal((Home, "web:2"), (Live.NodeId, Live.Spec.ContainerSpec!.Image));
        scene.Do(new RollBackService(db, scene.State.Services[db].SpecVersion.Index, "back") { At = scene.Now });
        Run();
        Assert.Equal((Home, "web:1"), (Live.NodeId, Live.Spec.ContainerSpec!.Image));
        Update(spec => Template(spec, t => t with { ForceUpdate = 1 }));
        Assert.Equal((Home, 1UL, TaskState.Running), (Live.NodeId, Live.Spec.ForceUpdate, Live.Status.State));
    }

    [Theory]
    [InlineData(TaskState.Failed)]
    [InlineData(TaskState.Rejected)]
    public void Restarts_stay_with_the_volume_when_the_task_that_ran_has_left_the_history(TaskState end)
    {
        Begin();
        var first = Live;
        scene.Report(first, TaskState.Failed);
        for (var attempt = 0; attempt < 8; attempt++)
        {
            Wait(6);
            Wait(6);
            Assert.Equal(Home, Live.NodeId);
            scene.Report(Live, end);
        }

        Assert.DoesNotContain(first.Id, scene.State.Tasks.Scan().Select(t => t.Id));
    }

    [Fact]
    public void A_task_that_failed_before_it_was_healthy_may_have_written_data()
    {
        db = scene.Create(WithMount(Scene.Spec("db"), Data));
        Wait(1);
        Crowd();
        scene.Report(Live, new() { State = TaskState.Failed, ContainerStatus = new() { ExitCode = 1 } }, rules: 8);
        Wait(1);
        Assert.Equal(Home, Live.NodeId);
    }

    [Fact]
    public void Scaling_to_zero_and_back_returns_to_the_volume()
    {
        Begin();
        Update(spec => spec with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        Assert.DoesNotContain(scene.Tasks, t => t.ServiceId == db);
        Update(spec => spec with { Mode = new() { Replicated = new() { Replicas = 1 } } });
        Assert.Equal(Home, Live.NodeId);
    }

    [Fact]
    public void Older_rules_remember_no_volumes()
    {
        Begin();
        scene.Update(db, spec => spec with { Mode = new() { Replicated = new() { Replicas = 0 } } });
        scene.Settle();
        scene.Obey();
        scene.Settle();
        Assert.DoesNotContain(scene.Tasks, t => t.ServiceId == db);
        Assert.Empty(scene.State.Services[db].VolumeLocations);
    }

    [Fact]
    public void The_next_run_of_a_job_finds_the_volume_of_the_last()
    {
        Begin(spec => spec with { Mode = new() { ReplicatedJob = new() } });
        scene.Report(Live, TaskState.Complete);
        Wait(1);
        Update(spec => Template(spec, t => t with { ForceUpdate = 1 }));
        Assert.Equal((Home, 1UL), (Live.NodeId, Live.Spec.ForceUpdate));
    }

    [Theory]
    [InlineData("stop-first")]
    [InlineData("start-first")]
    public void A_node_with_capacity_for_one_task_keeps_the_slot(string order)
    {
        Begin(spec => Template(spec, t => t with { Resources = new() { Reservations = new() { MemoryBytes = 700 << 20 } } }) with
        {
            UpdateConfig = new() { Order = order },
        });
        Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal((Home, TaskState.Running, "web:2"), (Live.NodeId, Live.Status.State, Live.Spec.ContainerSpec!.Image));
    }

    [Fact]
    public void A_task_waits_for_its_paused_node_and_says_why()
    {
        Begin();
        Set(NodeAvailability.Pause);
        Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal(
            "no suitable node (1 node not available for new tasks; the task stays with its volume data on node host-1, unless that is drained)",
            scene.Tasks.Single(t => t.Handover is not null).Status.Err);
        Set(NodeAvailability.Active);
        Assert.Equal(Home, scene.Tasks.Single(t => t.Handover is not null).NodeId);
    }

    [Fact]
    public void A_task_waits_for_its_silent_node_until_that_counts_as_lost()
    {
        Begin();
        scene.Report(Live, TaskState.Failed);
        var lost = scene.Now.AddSeconds(30);
        scene.Do(new SetNodeState(Home, NodeState.Down, "silent", scene.Now) { At = scene.Now, Rules = 8 });
        Wait(0);
        Wait(29);
        Assert.Equal(TaskState.Pending, Live.Status.State);
        Assert.Equal(lost, SchedulePlan.Plan(scene.State, [Live], scene.Now).WakeAt);
        Wait(1);
        Assert.Equal(Other, Live.NodeId);
    }

    [Fact]
    public void A_drain_moves_the_slot_and_it_stays_with_its_newer_data()
    {
        Begin();
        Set(NodeAvailability.Drain);
        Assert.Equal(Other, Live.NodeId);
        Set(NodeAvailability.Active);
        Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal(Other, Live.NodeId);
    }

    [Fact]
    public void A_constraint_that_excludes_the_node_moves_the_slot()
    {
        Begin();
        Update(spec => Template(spec, t => t with { Placement = new() { Constraints = ["node.hostname==host-2"] } }));
        Assert.Equal(Other, Live.NodeId);
    }

    [Theory]
    [InlineData("volume", "data-{{.Task.Slot}}", null, true)]
    [InlineData("volume", "data", "ext4", true)]
    [InlineData("volume", "data", "nfs", false)]
    [InlineData("volume", "data-{{.Task.ID}}", null, false)]
    [InlineData("volume", null, null, false)]
    [InlineData("bind", "/srv/data", null, true)]
    [InlineData("bind", "/var/run/docker.sock", null, false)]
    public void Only_data_that_the_next_task_would_find_on_the_node_holds_it(string type, string? source, string? fileSystem, bool stays)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal) { ["type"] = fileSystem!, ["device"] = "/dev/sdb" };
        var driver = new LogDriver { Name = "local", Options = options };
        Begin(spec => WithMount(
            spec, Data with { Type = type, Source = source, VolumeOptions = fileSystem is null ? null : new() { DriverConfig = driver } }));
        Update(spec => Scene.WithImage(spec, "web:2"));
        Assert.Equal(stays ? Home : Other, Live.NodeId);
    }

    [Fact]
    public void Another_volume_does_not_hold_the_task()
    {
        Begin();
        Update(spec => WithMount(spec, Data with { Source = "fresh" }));
        Assert.Equal(Other, Live.NodeId);
    }

    internal static ServiceSpec WithMount(ServiceSpec spec, Mount mount) =>
        Template(spec, t => t with { ContainerSpec = t.ContainerSpec! with { Mounts = [mount] } });

    private static ServiceSpec Template(ServiceSpec spec, Func<TaskSpec, TaskSpec> change) =>
        spec with { TaskTemplate = change(spec.TaskTemplate) };

    private void Begin(Func<ServiceSpec, ServiceSpec>? change = null)
    {
        var spec = WithMount(Scene.Spec("db"), Data);
        db = scene.Create(change?.Invoke(spec) ?? spec);
        Run();
        Assert.Equal(Home, Live.NodeId);
        Crowd();
    }

    private void Crowd()
    {
        scene.Create(Template(Scene.Spec("other", 2), t => t with { Placement = new() { Constraints = ["node.hostname==host-1"] } }));
        Wait(1);
    }

    private void Update(Func<ServiceSpec, ServiceSpec> change)
    {
        Assert.Null(scene.Update(db, change).Refusal);
        Run();
    }

    private void Set(NodeAvailability availability)
    {
        var node = scene.State.Nodes[Home];
        scene.Do(new UpdateNode(Home, node.Version.Index, node.Spec with { Availability = availability }) { At = scene.Now });
        Run();
    }

    private void Run()
    {
        for (var round = 0; round < 6; round++)
        {
            Wait(3);
            scene.Obey();
        }
    }

    private void Wait(double seconds)
    {
        scene.Advance(seconds);
        scene.Settle(rules: 8);
    }
}
