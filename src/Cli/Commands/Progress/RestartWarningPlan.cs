using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Names the restarts that a successful change has tolerated, and the services that it has taken for completed.</summary>
internal static class RestartWarningPlan
{
    private const int KilledCode = 137, TerminatedCode = 143;

    /// <param name="tasks">Without those that had ended before the change.</param>
    internal static IEnumerable<string> List(IEnumerable<Service> services, IEnumerable<ServiceTask> tasks)
    {
        var tasksOf = tasks.ToLookup(task => task.ServiceId);
        var working = services.Where(s => s.ServiceStatus?.Verdict?.State == VerdictState.Running);
        foreach (var service in working.OrderBy(s => s.Spec.Name, StringComparer.Ordinal))
        {
            var (name, logs) = (service.Spec.Name, $"See: orch service logs {ShellQuoting.Quote(service.Spec.Name)}");
            var isTakenForScript = service.Migration is null && ComposeRules.Has(service.Spec.Labels, ComposeRules.Recycled);
            if (isTakenForScript && tasksOf[service.Id].Any(Completion.IsDone))
                yield return $"{name} has completed, and is not restarted. If it must keep running, give it \"restart: always\"";
            if (!Dialect.Of(service.Spec.Labels).HasComposeLifecycle)
                continue;
            if (tasksOf[service.Id].Any(task => Completion.IsLoopRun(service, task)))
                yield return $"WARNING: {name} exits with code 0, and its restart policy restarts it each time. {logs}";
            else if (tasksOf[service.Id].Any(task => task.Status.State == TaskState.Failed && !HasLostOwner(task)))
                yield return $"WARNING: {name} failed at first, and worked after a restart. {logs}";
        }
    }

    /// <summary>A node stops a task when the container ends whose namespace it has joined.</summary>
    private static bool HasLostOwner(ServiceTask task) =>
        task.Spec.ContainerSpec?.Orch is { NetworkOf: not null } or { PidOf: not null } or { IpcOf: not null }
        && task.Status is { OomKills: 0, ContainerStatus.ExitCode: KilledCode or TerminatedCode };
}
