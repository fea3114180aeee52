using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Images;

/// <summary>
/// Tells the images of old versions, which give way on a full disk, from the essential ones: those that run, those of the last release that
/// worked, and those to which a rollback without a number returns.
/// </summary>
internal static class OldVersionImages
{
    /// <summary>Passes over all services and stacks.</summary>
    internal static HashSet<string> List(ClusterState state)
    {
        var old = ImageNames.ListAll(state).ToHashSet(StringComparer.Ordinal);
        old.ExceptWith(state.Services.Values.SelectMany(service => ListEssential(state, service)));
        old.ExceptWith(ImageNames.ListStacks(state).SelectMany(stack => ListEssential(state, stack)));
        old.ExceptWith(ImageNames.OfVolumes(state));
        return old;
    }

    /// <summary>The previous spec may differ only in its scale, so the last spec with other images counts too.</summary>
    internal static IEnumerable<string> ListEssential(ClusterState state, Service service)
    {
        var present = ImageNames.All(service.Spec.TaskTemplate).ToList();
        var earlier = state.ServiceHistories.GetValueOrDefault(service.Id)?.Revisions.Select(revision => revision.Spec)
            .LastOrDefault(spec => !ImageNames.All(spec.TaskTemplate).SequenceEqual(present, StringComparer.Ordinal));
        TaskSpec?[] stored = [service.Spec.TaskTemplate, service.PreviousSpec?.TaskTemplate, earlier?.TaskTemplate];
        return ImageNames.For(stored.Concat(ImageNames.LiveTemplates(state, service.Id)));
    }

    internal static IEnumerable<string> ListEssential(ClusterState state, string stack)
    {
        var (history, deploy) = (VersionVerdicts.Read(state, stack), state.Deploys.GetValueOrDefault(stack));
        int[] numbers = history.Revisions.Count == 0
            ? []
            : [history.NewestNumber, RollbackTarget.Find(state, history) ?? history.NewestNumber, .. RollbackTarget.ListKept(history)];
        var items = numbers.Distinct().SelectMany(number => history.ItemsAt(number).Values).Concat(deploy?.Before ?? []);
        return ImageNames.For(items.Select(item => item.Service?.Spec).Concat(deploy?.Pending?.Spec.Services ?? [])
            .Select(spec => spec?.TaskTemplate));
    }
}
