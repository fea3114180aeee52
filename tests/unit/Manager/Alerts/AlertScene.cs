using Orchestrator.Manager.Alerts;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Alerts;

/// <summary>A scene with a receiver, whose alerts are evaluated every five seconds while time passes.</summary>
internal sealed class AlertScene
{
    private static readonly ManagersView Alone = new(new("node-1"), new NodeId("node-1"), []);

    private AlertFinder finder = new();
    private AlertTimers timers = AlertTimers.None;

    internal AlertScene(int nodes = 2) =>
        Scene = new(nodes, new() { Id = "swarm", Spec = new() { Notifications = new() { Receivers = [new() { Url = "https://a/b" }] } } });

    internal Scene Scene { get; }

    internal IReadOnlyList<Notification> Sent => [.. Scene.State.Notifications.Values];

    /// <summary>Everything that was announced, as <c>STATUS: SUMMARY</c>.</summary>
    internal IEnumerable<string> Lines =>
        Sent.SelectMany(n => n.Firing.Select(a => $"{a.Severity}: {a.Summary}").Concat(n.Resolved.Select(a => $"resolved: {a.Summary}")));

    internal void ChangeLeader() => (finder, timers) = (new(), AlertTimers.None);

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

    internal void Evaluate(ClusterState? instead = null)
    {
        var state = instead ?? Scene.State;
        (var command, timers) = AlertPlan.Plan(state, finder.Find(state, Alone, Scene.Now), timers, Scene.Now - Scene.Start, Scene.Now);
        if (command is not null)
            Do(command);
    }

    internal void Do(Command command) => Assert.Null(Scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal);

    internal void Update(ServiceId id, Func<ServiceSpec, ServiceSpec> change, bool isRollback = false)
    {
        var service = Scene.State.Services[id];
        Do(new UpdateService(id, service.Version.Index, change(service.Spec), isRollback) { At = Scene.Now });
    }

    /// <summary>The chosen tasks fail as soon as they are to run, and the others obey.</summary>
    internal Action Failing(Func<ServiceTask, bool> isChosen, string error = "task: non-zero exit (1)") => () =>
    {
        foreach (var task in Scene.Tasks.Where(t => t is { DesiredState: TaskState.Running, Status.State: >= TaskState.Assigned }
            && !t.Status.State.IsTerminal() && isChosen(t)))
            Scene.Report(task, new() { State = TaskState.Failed, Err = error }, ApplyRules.Newest);
        Scene.Obey();
    };
}
