using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>
/// Records for a service that begins to write some data which services are ceasing to write it. The records follow from the difference
/// between two states, so they hold for deploys, rollbacks and single requests alike.
/// </summary>
internal static class FormerWriterSteps
{
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        var changes = draft.Services.ChangesSince(before.Services).ToList();
        Dictionary<string, ILookup<string, ServiceId>> leaving = new(StringComparer.Ordinal);
        foreach (var (id, old, service) in changes)
        {
            if (WrittenData.Gained(old, service) is not [_, ..] gained)
                continue;
            var stack = StackNames.FromLabels(service!.Spec.Labels) ?? "";
            if (!leaving.TryGetValue(stack, out var others))
                leaving[stack] = others = FindLeaving(draft, stack);
            List<FormerWriter> writers =
            [
                .. gained.SelectMany(data => others[data]).Where(other => other != id).Distinct().Select(other => new FormerWriter(other)),
                .. FindOrphans(before, command, service).Select(other => new FormerWriter(other.Id) { IsOrphan = true }),
                .. service.FormerWriters?.Where(writer => writer.IsOrphan && draft.Services.ContainsKey(writer.ServiceId)) ?? [],
            ];
            if (writers.Count > 0 || service.FormerWriters is not null)
                draft.Record(service with { FormerWriters = writers.Count > 0 ? writers : null });
        }
    }

    /// <summary>The removed services, and those of the stack, whose tasks write data that their specs no longer ask for.</summary>
    private static ILookup<string, ServiceId> FindLeaving(Draft draft, string stack) =>
        draft.ServiceIndex.Removing.Values.Concat(draft.ServiceIndex.InStack(stack))
            .SelectMany(
                other => WrittenData.ByTasks(draft.Tasks, other.Id).Except(WrittenData.BySpec(other), StringComparer.Ordinal),
                (other, data) => KeyValuePair.Create(data, other))
            .ToLookup(pair => pair.Key, pair => pair.Value.Id, StringComparer.Ordinal);

    /// <summary>
    /// <c>docker stack deploy</c> sends one service after the other, and never says which ones the file lacks. A service that the deploy
    /// has not sent yet, and that runs the same image on the same data, is the new one under its former name until it is sent too.
    /// </summary>
    private static IEnumerable<Service> FindOrphans(ClusterState before, Command command, Service created)
    {
        if (command is not CreateService || !ChangeSteps.IsFromFile(before, command) || created.Spec.Mode.IsJob)
            return [];
        var stack = StackNames.FromLabels(created.Spec.Labels)!;
        var sent = StackHistorySteps.FindSeries(before.StackHistories.GetValueOrDefault(stack), command)?.Keys ?? [];
        return before.ServiceIndex.InStack(stack).Where(other =>
            !other.Spec.Mode.IsJob && WrittenData.BySpec(other).Intersect(WrittenData.BySpec(created), StringComparer.Ordinal).Any()
            && RepositoryOf(other) == RepositoryOf(created)
            && !sent.Contains(StackItem.KeyOf(StackItem.ServiceKind, other.Spec.Name), StringComparer.Ordinal));
    }

    private static string? RepositoryOf(Service service) =>
        ImageReference.TryParse(RegistryLogin.ImageOf(service.Spec.TaskTemplate), out var image, out _) ? image!.Repository : null;
}
