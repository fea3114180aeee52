using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Csi;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>
/// The operator, the leader, the plugin and the nodes of cluster volumes, at random. Results of calls are lost, as in a change of the
/// leader, and planned steps are committed late.
/// </summary>
internal sealed class ClusterVolumeEvents(
    SeededRandom random, IdSource ids, Func<(ClusterState State, DateTimeOffset Now)> read, Action<Command> apply)
{
    private const string Driver = "disks";

    private readonly RandomSpecs specs = new(random);

    /// <summary>The storage system's own record of the nodes to which it has attached volumes.</summary>
    private readonly HashSet<(string Volume, NodeId Node)> attached = [];

    private readonly List<Command> late = [];

    private ClusterState State => read().State;
    private DateTimeOffset Now => read().Now;

    /// <summary>Gives cluster mounts to most services.</summary>
    internal Command Adapt(Command command) => command switch
    {
        CreateService create when random.Chance(80) => create with { Spec = WithMount(create.Spec) },
        UpdateService update when random.Chance(15) => update with { Spec = WithMount(update.Spec) },
        _ => command,
    };

    internal void Step()
    {
        foreach (var node in State.Nodes.Values.Where(n => n is { Status.State: NodeState.Ready, Description.CsiInfo.Count: 0 }).ToList())
        {
            if (random.Chance(50))
                Install(node);
        }

        if (State.ClusterVolumes.Count < 2 || random.Chance(20))
            Commit(ForOperator($"v{random.Below(3)}"));
        for (var rounds = random.Below(5); rounds > 0; rounds--)
        {
            foreach (var id in State.ClusterVolumes.Keys.ToList())
                Reconcile(State.ClusterVolumes[id]);
            ConfirmUnmounts();
        }

        if (late.Count > 0 && random.Chance(30))
            Commit(specs.Pick<Command>(late) with { At = Now });
    }

    private static VolumeTopology Zone(int number) => new() { Segments = new Dictionary<string, string> { ["zone"] = $"{number}" } };

    private ServiceSpec WithMount(ServiceSpec spec)
    {
        var mount = new Mount
        {
            Type = ClusterMounts.Type, Source = specs.Pick("v0", "v1", "group:set"), Target = "/c", ReadOnly = random.Chance(25),
        };
        var container = spec.TaskTemplate.ContainerSpec! with { Mounts = [mount] };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
    }

    private void Install(Node node)
    {
        var plugin = new NodeCsiInfo
        {
            PluginName = Driver, NodeId = node.Id.Value, MaxVolumesPerNode = random.Below(3), AccessibleTopology = Zone(random.Below(2)),
        };
        Commit(new RegisterNode(node.Id, node.Description! with { CsiInfo = [plugin] }, "") { At = Now });
    }

    private Command ForOperator(string name)
    {
        if (ClusterVolumeRules.Find(State, name) is not { } volume)
        {
            var spec = new ClusterVolumeSpec
            {
                Group = specs.Pick("set", "set", ""),
                AccessMode = new()
                {
                    Scope = specs.Pick(Enum.GetValues<VolumeScope>()), Sharing = specs.Pick(Enum.GetValues<VolumeSharing>()),
                },
            };
            return new CreateClusterVolume(ids.Next(), new() { Name = name, Driver = Driver, ClusterVolumeSpec = spec }) { At = Now };
        }

        var availability = random.Chance(60) ? VolumeAvailability.Active : specs.Pick(VolumeAvailability.Pause, VolumeAvailability.Drain);
        return random.Below(4) switch
        {
            0 => new RemoveClusterVolume(volume.Id, Force: random.Chance(30)) { At = Now },
            1 => new ReleaseClusterVolume(volume.Id) { At = Now },
            _ => new UpdateClusterVolume(volume.Id, volume.Version.Index, new() { Availability = availability }) { At = Now },
        };
    }

    private void Reconcile(StoredClusterVolume volume)
    {
        if (ClusterVolumePlan.Steps(State, volume, Now) is [_, ..] steps)
        {
            late.AddRange(steps.Where(step => step is not SetDesiredStates));
            if (random.Chance(85))
                Commit(new Turn(steps) { At = Now });
        }
        else if (ClusterVolumePlan.Calls(volume) is [_, ..] calls && Call(volume, specs.Pick<ControllerCall>(calls)) is var result)
        {
            late.Add(result);
            if (random.Chance(85))
                Commit(result);
        }
    }

    private Command Call(StoredClusterVolume volume, ControllerCall call)
    {
        if (call.Method == ControllerMethod.Create)
        {
            var info = new ClusterVolumeInfo { VolumeId = volume.Id, AccessibleTopology = random.Chance(25) ? [Zone(0)] : [] };
            return new RecordClusterVolume(volume.Id, info, null) { At = Now };
        }

        if (call.Method == ControllerMethod.Delete)
        {
            Assert.DoesNotContain(attached, one => one.Volume == volume.Id);
            return new DeleteClusterVolume(volume.Id) { At = Now };
        }

        var (publication, attaches) = (volume.PublicationOn(call.Node)!, call.Method == ControllerMethod.Publish);
        _ = attaches ? attached.Add((volume.Id, call.Node)) : attached.Remove((volume.Id, call.Node));
        Assert.True(!volume.IsForOneNode || attached.Count(one => one.Volume == volume.Id) <= 1, $"{volume.Name} is attached twice");
        return new AdvancePublication(
            volume.Id, call.Node, publication.Number, publication.State, attaches ? PublishState.Published : null) { At = Now };
    }

    private void ConfirmUnmounts()
    {
        foreach (var node in State.Nodes.Values.Where(n => n.Status.State == NodeState.Ready && random.Chance(60)).ToList())
        {
            var done = ClusterVolumeFeedPlan.TableFor(State, node.Id).Volumes
                .Select(one => new UnpublishReport { VolumeId = one.Volume.Id, Publication = one.Publication });
            var report = new TaskStatusReport { NodeId = node.Id, SessionId = "s", Unpublished = [.. done] };
            foreach (var step in ClusterVolumeFeedPlan.Steps(State, report, Now))
                Commit(step);
        }
    }

    /// <summary>Checks the tasks that the nodes are allowed to start, as the nodes read it from their tables.</summary>
    private void Commit(Command command)
    {
        apply(command);
        var admitted =
            from node in State.Nodes.Keys
            from assignment in ClusterVolumeFeedPlan.TableFor(State, node).Volumes
            from task in assignment.Admitted
            group State.Tasks[task] by assignment.Volume.Id;
        foreach (var tasks in admitted)
        {
            var volume = State.ClusterVolumes[tasks.Key];
            var writers = tasks.Count(task => !ClusterMounts.In(task.Spec).Single().ReadOnly);
            Assert.All(tasks, task => Assert.Contains((volume.Id, task.NodeId), attached));
            Assert.True(
                volume.Access.Sharing switch
                {
                    VolumeSharing.None => tasks.Count() == 1,
                    VolumeSharing.ReadOnly => writers == 0,
                    VolumeSharing.OneWriter => writers <= 1,
                    _ => true,
                },
                $"{volume.Name} has {tasks.Count()} tasks and {writers} writers");
        }
    }
}
