using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Problems;

/// <summary>
/// A manager with its API, its control plane and a receiver, whose alerts are evaluated every five seconds while time passes.
/// </summary>
internal sealed class ProblemScene
{
    private AlertTimers timers = AlertTimers.None;

    internal ProblemScene(int nodes = 2, bool hasReceiver = true)
    {
        var spec = new SwarmSpec
        {
            Notifications = hasReceiver ? new() { Receivers = [new() { Url = "https://a/b" }] } : null,
            Orchestration = new() { VolumeData = VolumeDataMode.Follow },
        };
        Scene = new(nodes, new() { Id = "swarm", Spec = spec });
        Node = new() { Time = new SceneTime(Scene), Current = Scene.State };
        Scene.Observe = applied => Node.Current = applied.State;
        Node.Apply = command => Preflight.Check(Scene.State, command) is { } refusal
            ? new(Scene.State.Index, refusal)
            : Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome;
    }

    internal Scene Scene { get; }

    internal FakeNode Node { get; }

    internal IReadOnlyList<Notification> Sent => [.. Scene.State.Notifications.Values];

    /// <summary>Everything that was announced, as <c>STATUS: SUMMARY</c>.</summary>
    internal IEnumerable<string> Lines => Sent.SelectMany(n =>
        n.Firing.Select(a => $"{(a.IsEvent ? "event" : a.Severity)}: {a.Summary}")
            .Concat(n.Resolved.Select(a => $"resolved: {a.Summary}")));

    /// <summary>The problems that need a person.</summary>
    internal List<ClusterProblem> Problems => [.. Node.Problems.Report().Problems.Where(problem => problem.NeedsPerson)];

    internal IEnumerable<string> Codes => Problems.Select(problem => problem.Code);

    internal void ChangeLeader() => (Node.Problems, timers) = (Node.CreateFinder(), AlertTimers.None);

    /// <param name="nodes">Runs before each evaluation.</param>
    internal void RunFor(int seconds, Action? nodes = null)
    {
        for (var passed = 0; passed < seconds; passed += 5)
        {
            Scene.Settle(ApplyRules.Newest);
            nodes?.Invoke();
            Evaluate();
            Scene.Advance(5);
        }
    }

    internal void Obey(int seconds = 60) => RunFor(seconds, () => Scene.Obey());

    internal void Evaluate(ClusterState? instead = null)
    {
        Node.Current = instead ?? Scene.State;
        var report = Node.Problems.Report();
        (var alerts, timers) = AlertLoop.IsOn(report.State) ? AlertPlan.Plan(report, timers, Scene.Now - Scene.Start) : (null, timers);
        foreach (var command in new Command?[] { alerts, ProblemRecordPlan.Plan(report, alerts, timers) }.OfType<Command>())
            Do(command);
    }

    internal void Do(Command command) =>
        Assert.Null(Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal);

    internal ServiceId Create(ServiceSpec spec)
    {
        Do(new CreateService(new(spec.Name), spec) { At = Scene.Now });
        return new(spec.Name);
    }

    internal void Update(ServiceId id, Func<ServiceSpec, ServiceSpec> change, bool isRollback = false)
    {
        var service = Scene.State.Services[id];
        Do(new UpdateService(id, service.Version.Index, change(service.Spec), isRollback) { At = Scene.Now });
    }

    internal void Register(int node, params NodeCondition[] conditions) =>
        Do(new RegisterNode(new($"node-{node}"), Scene.NodeOf(node).Description!, "") { At = Scene.Now, Conditions = conditions });

    internal void Lose(NodeId node) => Do(new SetNodeState(node, NodeState.Down, "silent", Scene.Now) { At = Scene.Now });

    /// <summary>The chosen tasks fail as soon as they are to run, and the others obey.</summary>
    internal Action Failing(Func<ServiceTask, bool> isChosen, string error = "task: non-zero exit (1)", ProblemType? cause = null) =>
        Reporting(isChosen, new() { State = TaskState.Failed, Err = error, Cause = (cause ?? ProblemTypes.TaskExited).Code });

    /// <summary>The chosen tasks get this status as soon as they are to run, and keep it. The others obey.</summary>
    internal Action Reporting(Func<ServiceTask, bool> isChosen, ServiceTaskStatus status) => () =>
    {
        foreach (var task in Scene.Tasks.Where(t => t.Status.State is >= TaskState.Assigned and <= TaskState.Running))
        {
            if (task.DesiredState > TaskState.Running)
                Report(task, new() { State = TaskState.Shutdown });
            else if (task.DesiredState == TaskState.Running && isChosen(task))
                Report(task, status);
            else if (task.DesiredState == TaskState.Running || task.Handover is not null)
                Report(task, new() { State = task.DesiredState });
        }
    };

    internal Task<ApiCall> SendAsync(string method, string path, string? body = null) =>
        ApiCall.SendAsync(Node.Router(), new DefaultHttpContext(), method, path, body?.Replace('\'', '"'));

    private void Report(ServiceTask task, ServiceTaskStatus status)
    {
        if (status.State > task.Status.State
            || (status.State == task.Status.State && (status.Err, status.PortMismatch) != (task.Status.Err, task.Status.PortMismatch)))
            Scene.Report(task, status, ApplyRules.Newest);
    }

    /// <summary>The scene's time of day, with real timers.</summary>
    private sealed class SceneTime(Scene scene) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => scene.Now;
    }
}
