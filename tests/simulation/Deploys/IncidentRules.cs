using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Doubles.StackLab;

namespace Orchestrator.Tests.Simulation.Deploys;

/// <summary>The invariants of an <see cref="IncidentRun"/>.</summary>
internal sealed class IncidentRules(StackLab lab)
{
    /// <summary>The newest version of the database that has run, or the one to which a person has rolled back since.</summary>
    private int format;

    internal int MigrationRuns { get; private set; }

    /// <summary>The stack has been deployed, and is not stopped.</summary>
    internal bool IsServing { get; set; }

    internal void Check(ClusterState before, Command command, ClusterState after)
    {
        if (command is RestoreStack)
            format = Number(lab.Service("db").Spec.TaskTemplate);
        foreach (var (_, old, task) in after.Tasks.ChangesSince(before.Tasks))
        {
            if (old is not null && task is not null)
                CheckTask(after, command, old, task);
        }

        if (IsServing)
            Assert.True(after.Tasks.IndexFor(Assert.Single(lab.Routed()).Id).Counts.Serving > 0, "no task serves the route");
    }

    private static int Number(TaskSpec template) => int.Parse(VersionOf(template), CultureInfo.InvariantCulture);

    private void CheckTask(ClusterState state, Command command, ServiceTask old, ServiceTask task)
    {
        var starts = !old.IsServing && task.IsServing;
        var isStopped = old.IsServing && task is { IsLive: false, Status.State: TaskState.Running };
        if (task.ServiceName == $"{Stack}_db")
        {
            Assert.False(starts && Number(task.Spec) < format, $"database {Number(task.Spec)} starts on the files of {format}");
            Assert.False(isStopped && lab.Serving("migrate").Length > 0, "the database is stopped during a migration");
            format = starts ? Number(task.Spec) : format;
        }
        else if (task.ServiceName == $"{Stack}_migrate")
        {
            var wanted = state.Deploys[Stack].Pending?.Spec.Services.Single(spec => spec.Name == $"{Stack}_db") ?? lab.Service("db").Spec;
            Assert.False(starts && lab.Serving("db") != VersionOf(wanted.TaskTemplate), "the migration meets another database than its own");
            Assert.False(isStopped && lab.Now - task.RunningSince < TimeSpan.FromSeconds(30), $"{command} stops the migration half-way");
            MigrationRuns += starts ? 1 : 0;
        }
    }
}
