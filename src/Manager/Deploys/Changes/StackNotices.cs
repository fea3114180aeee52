using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Says what a change leaves as it is: the stop of a stack, and the data and the variables of one that is removed.</summary>
internal static class StackNotices
{
    internal static IEnumerable<string> List(ClusterState before, ClusterState after, Command command) =>
        command is RemoveStack remove ? ListKept(before, remove.Name) : ListStopped(before, after);

    private static IEnumerable<string> ListStopped(ClusterState before, ClusterState after) =>
        from change in after.Services.ChangesSince(before.Services)
        where change.After is { IsStopped: true, PendingDelete: false } && change.After.SpecVersion != change.Before?.SpecVersion
        group change by StackNames.FromLabels(change.After!.Spec.Labels) ?? "" into stack
        select $"stack {stack.Key} is stopped, so the change takes effect with: orch stack start {ShellQuoting.Quote(stack.Key)}";

    private static IEnumerable<string> ListKept(ClusterState state, string stack)
    {
        var hasVolumes = state.ServiceIndex.InStack(stack).SelectMany(service => VolumeMounts.All(service.Spec.TaskTemplate))
            .Where(mount => !PathMounts.IsPlacement(mount))
            .Any(mount => mount.Source is { Length: > 0 } && StackNames.FromLabels(VolumeMounts.Labels(mount)) == stack);
        var kept = (hasVolumes, state.StackEnvs.GetValueOrDefault(stack)?.Env.Count > 0) switch
        {
            (true, true) => "volumes, their copies and its stored variables",
            (true, false) => "volumes and their copies",
            (false, true) => "stored variables",
            _ => null,
        };
        return kept is null ? [] : [$"the stack's {kept} stay. To delete them: orch stack rm --volumes {ShellQuoting.Quote(stack)}"];
    }
}
