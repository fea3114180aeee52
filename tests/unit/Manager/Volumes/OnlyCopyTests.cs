using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

public sealed class OnlyCopyTests : VolumeScene
{
    [Fact]
    public void A_primary_may_leave_only_if_a_standby_can_take_over_and_is_never_removed_unasked()
    {
        Begin(VolumeDataMode.Follow, copies: 1);
        Assert.Equal(["data"], Dropped(DataAct.Leave));
        var standby = Volume.Standbys[0];
        Scene.Report(Volume, Volume.Status with { Standbys = [new() { Node = standby, Epoch = 1, SnapshotTime = Scene.Now }] });
        Assert.Empty(Dropped(DataAct.Leave));
        Assert.Equal(["data"], Dropped(DataAct.Remove));
        Do(new SetNodeState(standby, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        Assert.Equal(["data"], Dropped(DataAct.Leave));
    }

    [Fact]
    public void The_volume_of_a_removed_service_holds_up_neither_a_leave_nor_a_prune()
    {
        Begin(VolumeDataMode.Follow);
        Do(new RemoveService(Running.ServiceId) { At = Scene.Now });
        Assert.Empty(Dropped(DataAct.Leave).Concat(Dropped(DataAct.Prune, "data")));
    }

    [Theory]
    [InlineData("files", "files", "files2")]
    [InlineData("d-{{.Task.Slot}}", "d-12", "d-x")]
    [InlineData("{{.Service.Name}}{{.Task.Slot}}-{{.Task.Slot}}", "web3-3", "web3-4")]
    [InlineData("{{.Node.Hostname}}-logs", "host-1-logs", "host-2-logs")]
    public void A_prune_keeps_what_a_service_at_zero_would_mount(string source, string kept, string pruned)
    {
        Scene.Create(VolumeAffinityTests.WithMount(Scene.Spec("web", 0), new() { Type = "volume", Source = source, Target = "/d" }));
        Assert.Equal([kept], Dropped(DataAct.Prune, kept, pruned, "d-", "x"));
    }

    [Fact]
    public void An_operator_may_remove_a_leftover_on_another_node_and_the_volume_of_the_previous_version()
    {
        var removal = new OnlyCopyQuery(DataAct.Prune) { Volumes = ["data"], IsByName = true };
        Begin(VolumeDataMode.Follow);
        Assert.Equal(["data"], OnlyCopies.DroppedBy(Scene.State, First, removal).Volumes);
        Assert.Empty(OnlyCopies.DroppedBy(Scene.State, Second, removal).Volumes);

        var service = Scene.State.Services[Running.ServiceId];
        var updated = service with { Spec = Scene.Spec(service.Spec.Name), PreviousSpec = service.Spec };
        var state = Scene.State with { Services = Scene.State.Services.SetOrRemove(service.Id, updated) };
        Assert.Empty(OnlyCopies.DroppedBy(state, First, removal).Volumes);
        Assert.Equal(["data"], OnlyCopies.DroppedBy(state, First, removal with { IsByName = false }).Volumes);
    }

    [Fact]
    public void A_task_leaves_the_volumes_of_its_image_behind_and_not_an_owned_one()
    {
        Begin(VolumeDataMode.Follow);
        Assert.Empty(OnlyCopies.LeftBehindBy(Scene.State, Running));
        var description = Scene.State.Nodes[First].Description! with { Volumes = new() { AnonymousUsers = [Running.ServiceId.Value] } };
        Scene.Do(new RegisterNode(First, description, "", "") { At = Scene.Now, Rules = 9 });
        Assert.Equal(["anonymous"], OnlyCopies.LeftBehindBy(Scene.State, Running));
    }

    [Theory]
    [InlineData(DataAct.Leave, 1)]
    [InlineData(DataAct.Remove, 1)]
    [InlineData(DataAct.Prune, 0)]
    public void An_image_that_exists_once_counts_if_its_node_goes(DataAct act, int expected)
    {
        var image = new ReplicatedImage("app:1") { IsLocal = true, Holders = [First] };
        var state = Scene.State with { Images = Scene.State.Images.SetItem(image.Name, image) };
        Assert.Equal(expected, OnlyCopies.DroppedBy(state, First, new(act)).Images.Count);
    }

    [Fact]
    public void A_record_is_forgotten_only_without_its_node_and_its_services()
    {
        Begin(VolumeDataMode.Follow);
        var (service, forget) = (Running.ServiceId, new ForgetVolume("data") { At = Scene.Now });
        Move(Second);
        FinishMove();
        Do(new RemoveNode(Second, Force: true) { At = Scene.Now });
        Assert.NotNull(Scene.Do(forget).Outcome.Refusal);
        Do(new RemoveService(service) { At = Scene.Now });
        Do(forget);
        Assert.Empty(Scene.State.Volumes.Values);
    }

    private IReadOnlyList<string> Dropped(DataAct act, params string[] volumes) =>
        OnlyCopies.DroppedBy(Scene.State, First, new(act) { Volumes = volumes }).Volumes;
}
