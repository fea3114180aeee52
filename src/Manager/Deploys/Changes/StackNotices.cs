using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Says what a change does to a stack's stop and networks, and which data a removal or a rollback leaves.</summary>
internal static class StackNotices
{
    internal static IEnumerable<string> List(ClusterState before, ClusterState after, Command command) =>
        command is RemoveStack remove
            ? ListKept(before, remove.Name).Concat(ListSharedNetworks(after, remove.Name))
            : ListStopped(before, after).Concat(ListStarted(before, after)).Concat(ListReplacedNetworks(before, after))
                .Concat(ListSkippedMigrations(before, after, command))
                .Concat(ListTakenNames(after, command)).Concat(AccessChangePlan.ListNotices(before, after));

    private static IEnumerable<string> ListTakenNames(ClusterState after, Command command) =>
        command is DeployStack deploy ? ComposeContainerNames.DescribeTaken(after, deploy.Name) : [];

    /// <summary>A migration whose tasks stay the same would write the same files.</summary>
    private static IEnumerable<string> ListSkippedMigrations(ClusterState before, ClusterState after, Command command) => (
        from change in !MigrationSteps.IsRollback(command) ? [] : after.Services.ChangesSince(before.Services)
        where change.After is { PendingDelete: false, IsPruned: false } && IsSkipped(after, change.After)
        where change.Before is null || !SpecEquivalence.HasSameTasks(change.Before.Spec, change.After!.Spec)
        select SkippedMigration.Describe(change.After!.Spec)).OfType<string>().Order(StringComparer.Ordinal);

    private static bool IsSkipped(ClusterState after, Service service) =>
        Migrations.Includes(after, service) || CompletedVersions.IsHeld(after, service);

    private static IEnumerable<string> ListSharedNetworks(ClusterState after, string stack) =>
        from network in after.Networks.Values
        where StackSteps.InStack(network.Labels, stack)
        select $"network {network.Name} stays, because other services use it. To remove it after them: orch network rm {network.Name}";

    private static IEnumerable<string> ListReplacedNetworks(ClusterState before, ClusterState after) =>
        from change in after.Networks.ChangesSince(before.Networks)
        where change is { Before: { } old, After: not null } && after.NetworkNamed(old.Name)?.Id is { } id && id != old.Id
        select $"network {change.Before!.Name} gets another subnet, so old and new tasks cannot reach each other during the update. "
            + $"The old network stays for a rollback, as {change.After!.Name}";

    private static IEnumerable<string> ListStopped(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change.After is { IsStopped: true, PendingDelete: false } && change.After.SpecVersion != change.Before?.SpecVersion
        group change by StackNames.FromLabels(change.After!.Spec.Labels) ?? "" into stack
        select $"stack {stack.Key} is stopped, so the change takes effect with: orch stack start {ShellQuoting.Quote(stack.Key)}";

    private static IEnumerable<string> ListStarted(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change is { Before.IsStopped: true, After: { IsStopped: false, PendingDelete: false } }
        group change.After!.Spec.Name by StackNames.FromLabels(change.After!.Spec.Labels) ?? "" into stack
        let isPartial = after.ServiceIndex.InStack(stack.Key).Any(service => service.IsStopped)
        let started = isPartial ? string.Join(", ", stack.Order(StringComparer.Ordinal)) : "it"
        select $"stack {stack.Key} is stopped, and this deploy starts {started}";

    private static IEnumerable<string> ListKept(ClusterState state, string stack)
    {
        var hasVolumes = state.ServiceIndex.InStack(stack).SelectMany(service => DataVolumes.MountedBy(service.Spec.TaskTemplate))
            .Any(mount => mount.Source is { Length: > 0 } && StackNames.FromLabels(VolumeMounts.Labels(mount)) == stack);
        var kept = (hasVolumes, state.StackEnvs.GetValueOrDefault(stack)?.Env.Count > 0) switch
        {
            (true, true) => "volumes, their copies and its stored variables",
            (true, false) => "volumes and their copies",
            (false, true) => "stored variables",
            _ => null,
        };
        var until = StackLifetime.IsPreview(state, stack) ? " until the preview expires" : "";
        return kept is null ? [] : [$"the stack's {kept} stay{until}. To delete them: orch stack rm --volumes {ShellQuoting.Quote(stack)}"];
    }
}
