using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Simulation.Deploys;

/// <summary>
/// The invariants of a stack's deploys. The service "migrate" is the migration, and every release has a version of its own.
/// </summary>
internal sealed class StackRules
{
    private const string MigrationName = $"{Stack}_migrate";

    private readonly HashSet<string> migrated = ["0"];

    /// <summary>The versions whose migration has had a task on a silent node. Such a task may be replaced or stopped.</summary>
    private readonly HashSet<string> interrupted = [];

    internal void Check(ClusterState before, Command command, ClusterState after)
    {
        var (last, deploy) = (before.Deploys.GetValueOrDefault(Stack), after.Deploys.GetValueOrDefault(Stack));
        interrupted.UnionWith(after.NodeIndex.Down.Keys.SelectMany(after.Tasks.OnNode)
            .Where(task => task is { ServiceName: MigrationName, OccupiesNode: true }).Select(task => VersionOf(task.Spec)));
        foreach (var (_, old, task) in after.Tasks.ChangesSince(before.Tasks))
        {
            if (task is not null)
                CheckTask(after, deploy!, old, task);
        }

        if (last is null || deploy is null)
            return;
        Assert.True(last.Pending is null || deploy.Status.Id == last.Status.Id || command is RestoreStack, "a deploy overtook a migration");
        Assert.True(deploy.Status.Id != last.Status.Id || deploy.Status.StepIndex >= last.Status.StepIndex, "a deploy went back a step");
        Assert.True(!last.Status.HasSucceeded || deploy.Status.Id != last.Status.Id || deploy.Status.HasSucceeded, "a success was revoked");
        if (deploy.Status.State != last.Status.State && deploy.Status.State is DeployState.Done or DeployState.RolledBack
            && deploy is { OnFailure: DeployFailureAction.Rollback, Status.IsRollback: false })
        {
            var versions = after.ServiceIndex.InStack(Stack).Where(service => service.Spec.Name is not (MigrationName or $"{Stack}_db"))
                .Select(service => VersionOf(service.Spec.TaskTemplate)).Distinct().ToList();
            Assert.True(versions.Count == 1, $"the deploy is {deploy.Status.State} with the versions {string.Join(", ", versions)}");
        }
    }

    private void CheckTask(ClusterState state, StoredDeploy deploy, ServiceTask? old, ServiceTask task)
    {
        var version = VersionOf(task.Spec);
        if (task.ServiceName != MigrationName)
        {
            Assert.True(task.DesiredState != TaskState.Running || migrated.Contains(version),
                $"{task.Name} starts before migration {version}");
            return;
        }

        if (task.Status.State == TaskState.Complete)
            migrated.Add(version);
        Assert.True(old is not null || deploy.Status is { State: DeployState.Migrating } or { PreviousVersion: null },
            $"migration {version} runs in the state {deploy.Status.State}");
        Assert.True(old is not null || !migrated.Contains(version), $"migration {version} runs a second time");
        Assert.False(
            old is { Status.State: TaskState.Running, IsLive: true } && task is { Status.State: TaskState.Running, IsLive: false }
                && !interrupted.Contains(version),
            $"migration {version} is stopped half-way: {Describe(state, task)}");
    }

    private static string Describe(ClusterState state, ServiceTask task) => $"{state.Services[task.ServiceId].UpdateStatus?.Message} "
        + string.Join(
            ", ", state.Tasks.OfService(task.ServiceId).Select(t => $"{VersionOf(t.Spec)} {t.Status.State}/{t.DesiredState} {t.NodeId}"));
}
