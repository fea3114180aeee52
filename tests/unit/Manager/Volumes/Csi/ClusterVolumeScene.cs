using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.Csi;
using Orchestrator.Manager.Volumes.Dispatch;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Volumes.Csi;

/// <summary>A cluster of two nodes whose plugin's controller succeeds at once. A volume's id is its name.</summary>
internal sealed class ClusterVolumeScene
{
    internal static readonly NodeId One = new("node-1");
    internal static readonly NodeId Two = new("node-2");

    private const int Rules = 8;
    private const string Driver = "disks";

    internal Scene Scene { get; } = new(2);

    internal IReadOnlyList<ServiceTask> Live => [.. Scene.Tasks.Where(task => task.DesiredState <= TaskState.Running)];

    internal StoredClusterVolume this[string name] => Scene.State.ClusterVolumes[name];

    internal static VolumeTopology Zone(string name) => new() { Segments = new Dictionary<string, string> { ["zone"] = name } };

    internal Refusal? Do(Command command) => Scene.Do(command with { At = Scene.Now, Rules = Rules }).Outcome.Refusal;

    internal void Install(NodeId node, string zone = "a", long maxVolumes = 0)
    {
        var plugin = new NodeCsiInfo
        {
            PluginName = Driver, NodeId = node.Value, AccessibleTopology = Zone(zone), MaxVolumesPerNode = maxVolumes,
        };
        Assert.Null(Do(new RegisterNode(node, Scene.State.Nodes[node].Description! with { CsiInfo = [plugin] }, "") { At = default }));
    }

    internal void AddVolume(string name, ClusterVolumeSpec? spec = null) => Assert.Null(
        Do(new CreateClusterVolume(name, new() { Name = name, Driver = Driver, ClusterVolumeSpec = spec ?? new() }) { At = default }));

    internal ServiceId AddService(string source, ulong replicas = 1) => AddService(source, Scene.Spec("db", replicas));

    internal ServiceId AddService(string source, ServiceSpec spec)
    {
        var container = spec.TaskTemplate.ContainerSpec! with { Mounts = [new() { Type = "cluster", Source = source, Target = "/data" }] };
        var id = new ServiceId(Scene.Ids.Next());
        Assert.Null(Do(new CreateService(id, spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } })
        {
            At = default,
        }));
        return id;
    }

    internal void Settle() => Scene.Settle(Rules);

    /// <summary>Lets the leader and the nodes that are up work until all delays have passed. No node confirms an unmount.</summary>
    internal void Run()
    {
        for (var round = 0; round < 12; round++)
        {
            foreach (var id in Scene.State.ClusterVolumes.Keys.ToList())
                Reconcile(id);
            Settle();
            foreach (var node in Scene.State.Nodes.Values.Where(node => node.Status.State == NodeState.Ready).ToList())
                Scene.Obey(node.Id);
            Scene.Advance(30);
        }
    }

    /// <summary>The node reports that it has unmounted the volume's one publication.</summary>
    internal void ConfirmUnmount(NodeId node, string volume)
    {
        var report = new TaskStatusReport
        {
            NodeId = node, SessionId = "session",
            Unpublished = [new() { VolumeId = volume, Publication = Assert.Single(this[volume].Publications).Number }],
        };
        foreach (var step in ClusterVolumeFeedPlan.Steps(Scene.State, report, Scene.Now))
            Assert.Null(Do(step));
    }

    private void Reconcile(string id)
    {
        var volume = this[id];
        var steps = ClusterVolumePlan.Steps(Scene.State, volume, Scene.Now);
        foreach (var step in steps.Count > 0 ? steps : ClusterVolumePlan.Calls(volume).Select(call => Succeed(volume, call)))
            Assert.Null(Do(step));
    }

    private static Command Succeed(StoredClusterVolume volume, ControllerCall call)
    {
        var info = new ClusterVolumeInfo
        {
            VolumeId = volume.Name, AccessibleTopology = volume.Spec.AccessibilityRequirements?.Requisite ?? [],
        };
        if (call.Method == ControllerMethod.Create)
            return new RecordClusterVolume(volume.Id, info, null) { At = default };
        if (call.Method == ControllerMethod.Delete)
            return new DeleteClusterVolume(volume.Id) { At = default };
        var publication = volume.PublicationOn(call.Node)!;
        PublishState? next = call.Method == ControllerMethod.Publish ? PublishState.Published : null;
        return new AdvancePublication(volume.Id, call.Node, publication.Number, publication.State, next) { At = default };
    }
}
