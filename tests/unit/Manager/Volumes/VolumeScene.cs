using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The service <c>db</c> has its volume <c>data</c> on node 1 of three.</summary>
public abstract class VolumeScene
{
    private protected static readonly NodeId First = new("node-1");
    private protected static readonly NodeId Second = new("node-2");
    private protected static readonly NodeId Third = new("node-3");

    private protected Scene Scene { get; } = new(3);
    private protected OwnedVolume Volume => Scene.State.Volumes["data"];
    private protected ServiceTask Running => Serving("db").Single();
    private protected ServiceTask Waiting => Scene.Tasks.Single(t => t.DesiredState == TaskState.Ready);
    private protected string Problems =>
        string.Join('\n', VolumeProblems.List(Scene.State, Volume, Scene.Now).Select(problem => problem.Line));

    private protected IEnumerable<ServiceTask> Serving(string service) => Scene.Tasks.Where(t => t.ServiceName == service && t.IsServing);

    private protected void Begin(VolumeDataMode? mode, int copies = 0)
    {
        var settings = new SwarmSpec { Orchestration = new() { VolumeData = mode } };
        Do(new UpdateSwarm(Scene.State.Swarm!.Version.Index, settings) { At = Scene.Now });
        var options = new VolumeOptions { Labels = new Dictionary<string, string> { [VolumeLabels.Copies] = $"{copies}" } };
        Scene.Create(VolumeAffinityTests.WithMount(
            Scene.Spec("db"), new() { Type = "volume", Source = "data", Target = "/d", VolumeOptions = options }));
        Run();
        Assert.Equal((First, First), (Volume.Primary, Running.NodeId));
    }

    private protected void Do(Command command)
    {
        Assert.Null(Scene.Do(command with { Rules = 8 }).Outcome.Refusal);
        Run();
    }

    private protected void Drain()
    {
        var node = Scene.State.Nodes[First];
        Do(new UpdateNode(First, node.Version.Index, node.Spec with { Availability = NodeAvailability.Drain }) { At = Scene.Now });
    }

    private protected void Lose()
    {
        Scene.Do(new SetNodeState(First, NodeState.Down, "silent", Scene.Now) { At = Scene.Now, Rules = 8 });
        Run(seconds: 10);
    }

    private protected void Move(NodeId node) => Do(new MoveVolume("data", node, 0) { At = Scene.Now });

    private protected void Restore()
    {
        Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        Do(new RestoreVolume("data", "new", "latest", null, new() { To = "/backups", Password = "password" }) { At = Scene.Now });
    }

    private protected void ReportMove(MoveProgress progress)
    {
        Scene.Report(Volume, Volume.Status with { Move = progress });
        Run();
    }

    private protected void FinishMove()
    {
        ReportMove(new() { Number = Volume.Move!.Number, IsCaughtUp = true });
        Assert.True(Volume.Move!.IsFinal);
        ReportMove(new() { Number = Volume.Move.Number, IsCaughtUp = true, IsComplete = true });
    }

    private protected void Run(double seconds = 1)
    {
        for (var round = 0; round < 6; round++)
        {
            Scene.Advance(seconds);
            Scene.Settle(rules: 8);
            Scene.Obey();
            foreach (var task in Scene.Tasks.Where(t => t is { DesiredState: TaskState.Ready, Status.State: TaskState.Assigned }))
                Scene.Report(task, TaskState.Ready);
        }

        Scene.Settle(rules: 8);
    }
}
