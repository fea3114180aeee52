using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Tests.Unit.Manager.Orchestration;

/// <summary>One service under the newest rules. Nodes reject the image <c>missing</c>, and <c>crashing</c> dies after a second.</summary>
internal sealed class DeployScene(int nodes = 1)
{
    private ServiceId id;

    internal Scene Scene { get; } = new(nodes);

    /// <summary>These nodes reject every task.</summary>
    internal HashSet<string> Rejecting { get; } = [];

    /// <summary>These nodes evict every task after a second.</summary>
    internal HashSet<string> Evicting { get; } = [];

    /// <summary>Tasks are started, and do not serve yet.</summary>
    internal bool IsSlow { get; set; }

    /// <summary>The nodes' clocks are this far ahead of the leader's.</summary>
    internal TimeSpan Skew { get; set; }

    /// <summary>The fewest tasks that served, and the most that ran, at any time since the last <see cref="Send"/>.</summary>
    internal (int MinServing, int MaxRunning) Seen { get; private set; }

    internal Service Service => Scene.State.Services[id];
    internal UpdateState? State => Service.UpdateStatus?.State;
    internal IReadOnlyList<ServiceTask> Serving => [.. Scene.Tasks.Where(t => t.IsServing)];

    /// <summary>The images of the serving tasks, in the order of their slots.</summary>
    internal string Images => string.Join(' ', Serving.Select(t => t.Spec.ContainerSpec!.Image));

    internal void Run(ServiceSpec spec)
    {
        id = Scene.Create(spec);
        Pass(10);
    }

    internal Refusal? Do(Command command) => Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal;

    internal void Send(Func<ServiceSpec, ServiceSpec> change)
    {
        Assert.Null(Do(new UpdateService(id, Service.Version.Index, change(Service.Spec)) { At = Scene.Now }));
        Seen = (Serving.Count, 0);
    }

    internal void Deploy(string image, int seconds = 60)
    {
        Send(spec => Scene.WithImage(spec, image));
        Pass(seconds);
    }

    internal void Scale(ulong replicas)
    {
        Send(spec => spec with { Mode = new() { Replicated = new() { Replicas = replicas } } });
        Pass(5);
    }

    internal void RollBack() => Assert.Null(Do(new UpdateService(id, Service.Version.Index, Service.Spec, true) { At = Scene.Now }));

    internal string? Control(UpdateAction action) => Do(new ControlUpdate(id, action) { At = Scene.Now })?.Message;

    internal void SetNode(int number, Func<NodeSpec, NodeSpec> change)
    {
        var node = Scene.State.Nodes[new($"node-{number}")];
        Assert.Null(Do(new UpdateNode(node.Id, node.Version.Index, change(node.Spec)) { At = Scene.Now }));
        Seen = (Serving.Count, 0);
    }

    internal void Report(ServiceTask task, TaskState state)
    {
        var cause = state == TaskState.Failed && Evicting.Contains(task.NodeId.Value) ? ProblemTypes.TaskNodeOutOfMemory.Code : null;
        var status = new ServiceTaskStatus { State = state, Timestamp = Scene.Now + Skew, Cause = cause };
        Do(new ReportTasks([new(task.NodeId, [new() { TaskId = task.Id, Status = status }])]) { At = Scene.Now });
    }

    /// <summary>In each second, each node takes one step with each of its tasks.</summary>
    internal void Pass(int seconds)
    {
        Scene.Settle(ApplyRules.Newest);
        for (var i = 0; i < seconds; i++)
        {
            Scene.Advance(1);
            foreach (var task in Scene.Tasks.Where(t => t.OccupiesNode && Step(t) != t.Status.State))
                Report(task, Step(task));
            Scene.Settle(ApplyRules.Newest);
            var running = Scene.Tasks.Count(t => t.Status.State == TaskState.Running);
            Seen = (Math.Min(Seen.MinServing, Serving.Count), Math.Max(Seen.MaxRunning, running));
        }
    }

    private TaskState Step(ServiceTask task) => (task.Status.State, task.Spec.ContainerSpec!.Image) switch
    {
        _ when !task.IsLive => TaskState.Shutdown,
        ( < TaskState.Ready, var image) =>
            image == "missing" || Rejecting.Contains(task.NodeId.Value) ? TaskState.Rejected : TaskState.Ready,
        (TaskState.Running, "crashing") => TaskState.Failed,
        (TaskState.Running, _) when Evicting.Contains(task.NodeId.Value) => TaskState.Failed,
        _ when IsSlow && task is { Status.State: < TaskState.Running, DesiredState: TaskState.Running } => TaskState.Starting,
        _ => task.DesiredState,
    };
}
