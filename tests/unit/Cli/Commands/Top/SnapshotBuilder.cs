using Orchestrator.Cli.Commands.Top;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Top;

/// <summary>Builds cluster snapshots for the tests of <c>orch top</c>.</summary>
internal static class SnapshotBuilder
{
    internal static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    internal static Node Node(string name, NodeState state = NodeState.Ready) => new()
    {
        Id = new(name + "-id"),
        Description = new() { Hostname = name, Resources = new() { NanoCpus = 4_000_000_000, MemoryBytes = 8L << 30 } },
        Status = new() { State = state, SilentSince = state == NodeState.Down ? Now.AddMinutes(-2) : null },
    };

    internal static Service Service(string name, ulong running, ulong wanted, UpdateStatus? update = null) => new()
    {
        Id = new(name + "-id"),
        Spec = new() { Name = name, TaskTemplate = new() { ContainerSpec = new() { Image = name + ":1" } } },
        ServiceStatus = new() { RunningTasks = running, DesiredTasks = wanted },
        UpdateStatus = update,
    };

    /// <param name="age">Seconds since the task reached its state.</param>
    internal static ServiceTask Task(string service, int slot, TaskState state, int age = 60, string? error = null) => new()
    {
        Id = new($"{service}-{slot}-{age}"),
        ServiceId = new(service + "-id"),
        ServiceName = service,
        Slot = slot,
        NodeId = new("one-id"),
        CreatedAt = Now.AddSeconds(-age - 1),
        Spec = new(),
        DesiredState = state.IsTerminal() ? TaskState.Shutdown : TaskState.Running,
        Status = new() { State = state, Err = error, Timestamp = Now.AddSeconds(-age) },
    };

    /// <summary>With the problems of its nodes that are down, and of its tasks.</summary>
    internal static ClusterSnapshot Snapshot(
        IEnumerable<Node>? nodes = null, IEnumerable<Service>? services = null, params ServiceTask[] tasks)
    {
        var snapshot = new ClusterSnapshot([.. nodes ?? [Node("one")]], [.. services ?? []], tasks);
        var ofNodes = snapshot.DownNodes.Values
            .Select(node => ProblemTypes.NodeDown.On(ProblemSubject.For(node), ("down", true)) with { Since = node.Status.SilentSince });
        var ofTasks = snapshot.Services.SelectMany(service => ServiceProblemPlan.ListTasks(
            service,
            snapshot.TasksOf[service.Id].GroupBy(task => task.Slot)
                .Select(slot => new SlotJudge($"{slot.Key}").Find([.. slot], service, snapshot.DownNodes, Now)).OfType<SlotFailure>()));
        return snapshot with { Problems = [.. ofNodes.Concat(ofTasks).Select(problem => problem.Rendered())] };
    }
}
