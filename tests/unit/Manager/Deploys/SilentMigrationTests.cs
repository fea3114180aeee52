using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

public sealed class SilentMigrationTests
{
    private readonly StackLab lab = new(nodes: 2);

    private List<ServiceTask> Tasks => [.. lab.State.Tasks.OfService(lab.Service("migrate").Id)];

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 3)]
    [InlineData(false, 0)]
    [InlineData(false, 3)]
    public void A_migration_whose_node_is_back_before_its_replacement_starts_runs_once(bool isJob, int secondsLeft)
    {
        var job = Job("migrate", 1, "work 500 0");
        var migration = isJob ? job : job with { Mode = new() { Replicated = new() { Replicas = 1 } } };
        var web = WebServer("web", 1, "serve", Needs("migrate", DependencyCondition.Completed));
        Assert.Null(lab.Apply(lab.Request(new() { Services = [migration, web] })).Refusal);
        lab.Pass(3);
        var first = Assert.Single(Tasks);

        lab.Apply(new SetNodeState(first.NodeId, NodeState.Down, "silent", lab.Now) { At = lab.Now });
        for (var second = 0; second < 120 && Tasks.Count == 1; second++)
            lab.Pass(1);
        Assert.Null(Assert.Single(Tasks, task => task.Id != first.Id).RunningSince);
        lab.Apply(new RegisterNode(first.NodeId, lab.State.Nodes[first.NodeId].Description!, "") { At = lab.Now });
        lab.Pass(secondsLeft);
        lab.Report(first, TaskState.Complete);
        lab.Pass(60);

        Assert.Equal(first.Id, Assert.Single(Tasks).Id);
        Assert.Equal(DeployState.Done, lab.Status.State);
    }
}
