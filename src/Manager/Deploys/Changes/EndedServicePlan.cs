using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Says what a deploy does with the unchanged services of its file that do not run, and names the keys for that.</summary>
/// <param name="after">The state after a dry run, which changes no task.</param>
internal sealed class EndedServicePlan(ClusterState before, ClusterState after, Command command)
{
    private readonly List<Service> services = command is DeployStack deploy
        ? [.. deploy.Spec.Services.Select(spec => after.ServiceIndex.Named(spec.Name)!)]
        : [];

    internal List<string> StartedAgain => field ??=
    [
        .. from service in services
           let isHeldAndDue = service.Spec.Orch is { RunsAtEveryDeploy: true } && CompletedVersions.IsHeld(after, service)
           where isHeldAndDue || new EndedTasks(after, service).ListStartedAgain(ApplyRules.InForce(before)).Count > 0
           select service.Spec.Name,
    ];

    internal IEnumerable<string> ListNotices() =>
    [
        .. ListCompleted(), .. services.Where(StaysStopped).Select(DescribeStopped),
        .. services.Where(HasEndedBefore).Select(DescribeEnded),
    ];

    internal IEnumerable<string> ListCompleted()
    {
        var completed = services.Where(service => service.Spec.Orch?.RunsAtEveryDeploy is null)
            .Where(service => new EndedTasks(after, service).HasCompleted).Select(service => service.Spec.Name);
        foreach (var same in completed.GroupBy(StartedAgain.Contains))
        {
            var names = string.Join(", ", same);
            yield return same.Key
                ? $"WARNING: completed, and run again by every deploy: {names}. If a service must run only when it changes, "
                    + $"give it {Key(ComposeNames.OnChange)}; {Key(ComposeNames.EveryDeploy)} silences this warning"
                : $"Completed, and not run again: {names}. If a service must run at every deploy, "
                    + $"give it {Key(ComposeNames.EveryDeploy)}; {Key(ComposeNames.OnChange)} silences this line";
        }
    }

    /// <summary>It has exited under a rule that left it stopped, so nothing tells a seed from a worker.</summary>
    private bool HasEndedBefore(Service service) => before.Services.GetValueOrDefault(service.Id) is { } old
        && ComposeRules.Has(service.Spec.Labels, ComposeRules.Recycled) && !ComposeRules.Has(old.Spec.Labels, ComposeRules.Recycled)
        && ReferenceEquals(old.Spec.TaskTemplate, service.Spec.TaskTemplate) && !Migrations.Includes(after, service)
        && after.Tasks.IndexFor(service.Id).Templates.Any(template => template.DoneSlots > 0);

    private static string DescribeEnded(Service service) =>
        $"WARNING: {service.Spec.Name} has exited with 0 before this deploy, and counts as completed. If it is a worker, which is "
        + $"restarted from now on, start it: orch service restart {ShellQuoting.Quote(service.Spec.Name)}";

    private static string DescribeStopped(Service service) =>
        $"WARNING: {service.Spec.Name} stays stopped, because a client has stopped its container. To replace it now: "
        + $"orch service restart {ShellQuoting.Quote(service.Spec.Name)}. With \"x-orch: {{dialect: swarm}}\", every such stop replaces it";

    private static string Key(string run) => $"\"x-orch: {{run: {run}}}\"";

    private bool StaysStopped(Service service) => after.Tasks.IndexFor(service.Id).SlotsWithErrors.Keys
        .SelectMany(slot => after.Tasks.InSlot(service.Id, slot))
        .Any(task => task is { IsLive: true, IsStoppedByTool: true } && ReferenceEquals(task.Spec, service.Spec.TaskTemplate));
}
