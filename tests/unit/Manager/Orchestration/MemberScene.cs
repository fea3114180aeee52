using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>
/// The set <c>db</c> of three members on the network <c>back</c>. A member is ready when it has run for five seconds and a majority has.
/// The image <c>broken</c> never takes part, and <c>crashing</c> ends after a second.
/// </summary>
internal sealed class MemberScene
{
    private const int CatchUpSeconds = 5;

    private readonly Dictionary<TaskId, DateTimeOffset> started = [];
    private readonly ServiceId id;

    internal MemberScene(Func<ServiceSpec, ServiceSpec>? change = null, string? subnet = null)
    {
        var settings = new SwarmSpec { Orchestration = new() { VolumeData = VolumeDataMode.Follow } };
        Do(new UpdateSwarm(Scene.State.Swarm!.Version.Index, settings) { At = Scene.Now });
        Network = Scene.Network("back", subnet);
        var spec = Scene.On(Scene.Spec("db", 3), "back");
        var container = new ContainerSpec
        {
            Image = "db:1", Hostname = "db-{{.Task.Slot}}", Orch = new() { Readiness = new() { Test = ["CMD", "quorum"] } },
            Mounts = [new() { Type = "bind", Source = "/srv/db", Target = "/data" }],
        };
        spec = spec with { TaskTemplate = spec.TaskTemplate with { ContainerSpec = container } };
        id = Scene.Create(change?.Invoke(spec) ?? spec);
        Pass(20);
        MinServing = Serving.Count;
    }

    internal Scene Scene { get; } = new(nodes: 5);
    internal NetworkId Network { get; }

    /// <summary>The tasks of these slots run, and take no part.</summary>
    internal HashSet<int> Stuck { get; } = [];

    /// <summary>The fewest members that served at any time after the first deploy.</summary>
    internal int MinServing { get; private set; }

    /// <summary>The most tasks of one slot that ran at once on nodes that were up.</summary>
    internal int MaxRunningInSlot { get; private set; }

    internal Service Service => Scene.State.Services[id];
    internal List<ServiceTask> Tasks => [.. Scene.Tasks.Where(t => t.ServiceId == id)];
    internal List<ServiceTask> Serving => Tasks.FindAll(t => t.IsServing && IsUp(t));
    internal string Images => string.Join(' ', Serving.Select(t => t.Spec.ContainerSpec!.Image));

    internal ServiceTask Member(int slot) => Tasks.Single(t => t.Slot == slot && t.DesiredState == TaskState.Running);

    internal void Do(Command command) => Assert.Null(Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal);

    internal void Send(Func<ServiceSpec, ServiceSpec> change) =>
        Do(new UpdateService(id, Service.Version.Index, change(Service.Spec)) { At = Scene.Now });

    internal void Deploy(string image, int seconds)
    {
        Send(spec => Scene.WithImage(spec, image));
        Pass(seconds);
    }

    internal void Drain(NodeId node)
    {
        var known = Scene.State.Nodes[node];
        Do(new UpdateNode(node, known.Version.Index, known.Spec with { Availability = NodeAvailability.Drain }) { At = Scene.Now });
    }

    internal void Cut(NodeId node) => Do(new SetNodeState(node, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });

    internal void Heal(NodeId node) => Do(new RegisterNode(node, Scene.State.Nodes[node].Description!, "") { At = Scene.Now });

    internal void Report(ServiceTask task, ServiceTaskStatus status) => Scene.Report(task, status, ApplyRules.Newest);

    /// <summary>In each second, each node that is up takes one step with each of its tasks.</summary>
    internal void Pass(int seconds)
    {
        Scene.Settle(ApplyRules.Newest);
        for (var i = 0; i < seconds; i++)
        {
            Scene.Advance(1);
            ReportVolumes();
            var tasks = Tasks.FindAll(t => t.OccupiesNode && IsUp(t));
            var hasQuorum = tasks.Count(TakesPart) * 2 > (int)Service.Spec.Mode.Replicated!.Replicas!.Value;
            foreach (var task in tasks)
            {
                if (Step(task, hasQuorum) is var next && (next.State, next.NotReady) != (task.Status.State, task.Status.NotReady))
                    Report(task, next);
            }

            Scene.Settle(ApplyRules.Newest);
            MinServing = Math.Min(MinServing, Serving.Count);
            var running = Tasks.Where(t => t.Status.State is TaskState.Starting or TaskState.Running && IsUp(t)).CountBy(t => t.Slot);
            MaxRunningInSlot = running.Select(slot => slot.Value).Append(MaxRunningInSlot).Max();
        }
    }

    /// <summary>Each copy takes a second.</summary>
    private void ReportVolumes()
    {
        foreach (var volume in Scene.State.Volumes.Values)
        {
            Scene.Report(volume, volume.Status with
            {
                ActiveEpoch = volume.Epoch,
                Move = volume.Move is { } move ? new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal } : null,
            });
        }
    }

    private bool IsUp(ServiceTask task) => Scene.State.Nodes[task.NodeId].Status.State != NodeState.Down;

    private bool TakesPart(ServiceTask task) => task.IsLive && task.Spec.ContainerSpec!.Image != "broken" && !Stuck.Contains(task.Slot)
        && started.TryGetValue(task.Id, out var since) && since.AddSeconds(CatchUpSeconds) <= Scene.Now;

    private ServiceTaskStatus Step(ServiceTask task, bool hasQuorum)
    {
        if (!task.IsLive)
            return new() { State = TaskState.Shutdown };
        if (task.Status.State < TaskState.Ready || task.DesiredState == TaskState.Ready)
            return new() { State = TaskState.Ready };
        started.TryAdd(task.Id, Scene.Now);
        if (task.Spec.ContainerSpec!.Image == "crashing")
            return new() { State = task.Status.State == TaskState.Running ? TaskState.Failed : TaskState.Running };
        return hasQuorum && TakesPart(task) ? new() { State = TaskState.Running } : new()
        {
            State = task.Status.State == TaskState.Running ? TaskState.Running : TaskState.Starting, NotReady = true, Err = "not ready: no",
        };
    }
}
