using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>
/// Decides how long a wait goes on: new tasks are watched for their monitor period, in which the verdict may still change.
/// </summary>
/// <remarks>All times are by the client's clock, and never those of another host.</remarks>
internal sealed class ServiceMonitor(WaitBaseline baseline, ChangeScope scope)
{
    /// <summary>The minimum time for which all services must run, whatever their monitor period.</summary>
    internal static readonly TimeSpan StablePeriod = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TaskId, TimeSpan> runningSince = [];
    private TimeSpan? steadySince;

    /// <summary>The command has changed nothing, so tasks that ran before it need not prove that they keep running.</summary>
    internal bool IsUnchanged { get; init; }

    /// <summary>The services are all those of a stack, and not only the ones that the user has named.</summary>
    internal bool IsOfStack { get; set; }

    /// <summary>Whether the last evaluation found that all services run, and have done so for long enough.</summary>
    internal bool IsDone { get; private set; }

    /// <param name="tasks">The tasks of the services' current specs.</param>
    /// <param name="elapsed">The time since the wait began.</param>
    internal IReadOnlyList<ProgressLine> Evaluate(
        IReadOnlyCollection<Service> services, IEnumerable<ServiceTask> tasks, IReadOnlyList<VolumeOverview> volumes, TimeSpan elapsed)
    {
        var (tasksOf, volumesOf, now) = (tasks.ToLookup(t => t.ServiceId), VolumeProgress.ByService(volumes), scope.Began + elapsed);
        var (seen, allRun) = (new List<ProgressLine>(), true);

        // The end of an update begins those of the services that restart with it, so only the time after that end counts.
        var countsVerifying = !services.Any(service => service.Spec.Orch?.DependsOn.Any(dependency => dependency.Restart) == true);
        foreach (var service in services.OrderBy(s => s.Spec.Name, StringComparer.Ordinal))
        {
            List<ServiceTask> own = [.. tasksOf[service.Id], .. baseline.LeftOnPausedNodes(service, tasksOf[service.Id])];
            // A service that was just removed has no verdict.
            var verdict = service.ServiceStatus?.Verdict ?? new(VerdictState.Progressing, ProgressPlan.Count(service, []));
            var isUntouched = IsOfStack && baseline.IsUntouched(service, own);
            var line = ProgressLine.From(service, verdict, own, baseline.Ended, now) with { IsUntouched = isUntouched };
            allRun &= line.State == VerdictState.Running || (line.IsVerifying && countsVerifying);
            seen.Add(VolumeProgress.Annotate(service.Spec.Mode.IsJob ? line : Verify(service, own, line, elapsed), volumesOf[service.Id]));
        }

        steadySince = allRun ? steadySince ?? elapsed : null;
        var isAsBefore = IsUnchanged
            && tasksOf.SelectMany(own => own).All(task => baseline.WasRunning(task) || baseline.Ended.Contains(task.Id));
        IsDone = (isAsBefore || elapsed - steadySince >= StablePeriod) && seen.TrueForAll(line => line.State == VerdictState.Running);
        return seen;
    }

    private ProgressLine Verify(Service service, List<ServiceTask> tasks, ProgressLine line, TimeSpan elapsed)
    {
        var running = tasks.FindAll(t => t is { Status.State: TaskState.Running, DesiredState: TaskState.Running });
        foreach (var task in running)
            runningSince.TryAdd(task.Id, elapsed);
        if (line.State != VerdictState.Running)
            return line;
        if (running is [{ Status.PortMismatch: { } closed }, ..] && running.TrueForAll(t => t.Status.PortMismatch is { IsTotal: true }))
            line = line with { Text = $"{line.Text}, but {closed.Describe()}", HasCaveat = true };
        var period = scope.MonitorPeriod(service);
        if (scope.IsScaling || period <= StablePeriod || (line.IsUntouched && service.UpdateStatus is not { IsInProgress: true }))
            return line;
        var restarted = tasks.Where(ProgressLine.Ended).Select(TaskSlotKey.From).ToHashSet(StringComparer.Ordinal);
        var hasOtherPorts = baseline.HasOtherPorts(service);
        return running.Exists(t => elapsed - runningSince[t.Id] < period
            && (hasOtherPorts || !baseline.WasRunning(t) || restarted.Contains(TaskSlotKey.From(t))))
            ? line with { State = VerdictState.Progressing, Text = $"{line.Text}, {ProgressLine.Verifying}" }
            : line;
    }
}
