using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Preemption;

/// <summary>Each node has room for eight units, and starts and stops its tasks at once.</summary>
internal sealed class RoomScene(int nodes)
{
    private const long Unit = 128L << 20;

    internal Scene Scene { get; private set; } = new(nodes);

    /// <summary>The names of all tasks that have been preempted, as far as their replacements are stored.</summary>
    internal IEnumerable<string> Preempted =>
        Scene.Tasks.Where(task => task.PreemptedBy is not null).Select(task => $"{task.ServiceName}.{task.Slot}").Order();

    internal static ServiceSpec Service(string name, ulong replicas, int units, ServicePriority priority = ServicePriority.Normal) =>
        Scene.Spec(name, replicas) with
        {
            Orch = new() { Priority = priority },
            TaskTemplate = Scene.Spec(name).TaskTemplate with { Resources = new() { Reservations = new() { MemoryBytes = units * Unit } } },
        };

    internal static ServiceSpec Job(string name, ulong tasks, int units, ServicePriority priority = ServicePriority.Normal) =>
        Service(name, 1, units, priority)
            with { Mode = new() { ReplicatedJob = new() { MaxConcurrent = tasks, TotalCompletions = tasks } } };

    internal static ServiceSpec WithData(ServiceSpec spec, int copies = 0)
    {
        var labels = new Dictionary<string, string> { [VolumeLabels.Data] = "follow", [VolumeLabels.Copies] = $"{copies}" };
        var mount = new Mount
        {
            Type = "volume", Source = $"{spec.Name}-{{{{.Task.Slot}}}}", Target = "/data", VolumeOptions = new() { Labels = labels },
        };
        return spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = new() { Image = "db:1", Mounts = [mount] } } };
    }

    internal IEnumerable<ServiceTask> Live(string service) => Scene.Tasks.Where(task => task.ServiceName == service && task.IsLive);

    internal int Serving(string service) =>
        Live(service).Count(task => task.IsServing && Scene.State.Nodes[task.NodeId].Status.State == NodeState.Ready);

    internal void Deploy(params ServiceSpec[] specs)
    {
        foreach (var spec in specs)
        {
            Scene.Create(spec);
            Run();
        }
    }

    internal void DeployPreview(ServiceSpec spec)
    {
        var lifetimes = Scene.State.Lifetimes.SetItem(spec.Name, new(spec.Name, TimeSpan.FromDays(1), Scene.Now.AddDays(1)));
        Scene.Create(spec with { Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = spec.Name } });
        Scene = new(Scene.State with { Lifetimes = lifetimes }) { Now = Scene.Now };
        Run();
    }

    internal void Update(string service, Func<ServiceSpec, ServiceSpec> change)
    {
        Assert.Null(Scene.Update(Scene.State.ServiceIndex.Named(service)!.Id, change).Refusal);
        Run();
    }

    internal void Remove(string service) => Do(new RemoveService(Scene.State.ServiceIndex.Named(service)!.Id) { At = Scene.Now });

    internal void Lose(NodeId node)
    {
        Do(new SetNodeState(node, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });
        Run(seconds: 10);
    }

    internal void Drain(NodeId id)
    {
        var node = Scene.State.Nodes[id];
        Do(new UpdateNode(id, node.Version.Index, node.Spec with { Availability = NodeAvailability.Drain }) { At = Scene.Now });
    }

    internal void Settle() => Scene.Settle(ApplyRules.Newest);

    internal void Run(double seconds = 1)
    {
        for (var round = 0; round < 12; round++)
        {
            Scene.Advance(seconds);
            Settle();
            Scene.Obey();
            foreach (var task in Scene.Tasks.Where(t => t is { DesiredState: TaskState.Ready, Status.State: TaskState.Assigned }))
                Scene.Report(task, TaskState.Ready);
            foreach (var volume in Scene.State.Volumes.Values.Where(v => Scene.State.Nodes[v.Primary].Status.State == NodeState.Ready))
                Copy(volume);
        }

        Settle();
    }

    private void Do(Command command)
    {
        Assert.Null(Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal);
        Run();
    }

    private void Copy(OwnedVolume volume) => Scene.Report(volume, volume.Status with
    {
        Standbys = [.. volume.Standbys.Select(node => new StandbyStatus { Node = node, Epoch = volume.Epoch, SnapshotTime = Scene.Now })],
        Move = volume.Move is { } move ? new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal } : null,
    });
}
