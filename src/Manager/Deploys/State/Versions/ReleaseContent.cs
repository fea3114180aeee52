using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>
/// Tells a release from a scaling or a restart. Two versions are the same release if they differ at most in their numbers of replicas, in
/// forced updates, in their migrations, which no rollback runs, and in the <see cref="KeptSettings"/>.
/// </summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal static class ReleaseContent
{
    internal static bool IsSame(StackHistory history, int first, int second)
    {
        var (old, now) = (ListItems(history, first), ListItems(history, second));
        return IsSame(old, now) || (history.KeepsSettings && DifferOnlyInSettings(old, now));
    }

    internal static bool IsSame(ServiceSpec a, ServiceSpec b) => SpecEquivalence.IsSame(WithRestarts(WithScale(a, b), b), b);

    internal static VersionKind KindOf(StackHistory history, StackRevision revision)
    {
        var number = revision.Stamp.Number;
        if (revision.Stamp.Cause == RevisionCause.Create || !IsSame(history, number - 1, number))
            return VersionKind.Release;
        var earlier = history.ItemsAt(number - 1);
        var kinds = revision.Changes.Select(item => KindOf(earlier.GetValueOrDefault(item.Key)?.Service?.Spec, item.Service?.Spec));
        return kinds.DefaultIfEmpty().Max();
    }

    internal static bool HasOnlySettings(StackHistory history, StackRevision revision)
    {
        var (old, now) = (ListItems(history, revision.Stamp.Number - 1), ListItems(history, revision.Stamp.Number));
        return history.KeepsSettings && !IsSame(old, now) && DifferOnlyInSettings(old, now);
    }

    /// <summary>The spec with the other's replicas, and with its range if both are autoscaled.</summary>
    internal static ServiceSpec WithScale(ServiceSpec spec, ServiceSpec other)
    {
        if (spec.Mode.Replicated is not null && other.Mode.Replicated is not null)
            spec = spec with { Mode = other.Mode };
        return spec.Orch is { Autoscale: not null } own && other.Orch?.Autoscale is { } range
            ? spec with { Orch = own with { Autoscale = range } }
            : spec;
    }

    /// <summary>The spec with the other's count of forced updates.</summary>
    internal static ServiceSpec WithRestarts(ServiceSpec spec, ServiceSpec other) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = other.TaskTemplate.ForceUpdate } };

    /// <summary>Services are compared by what they mean. The same revision of one service needs no comparison.</summary>
    internal static bool IsSame(StackItem a, StackItem b)
    {
        if ((a.Service, b.Service) is not ({ } old, { } now))
            return (a.Key, a.Id) == (b.Key, b.Id);
        var isSameRevision = (a.Id, old.Stamp.Number) == (b.Id, now.Stamp.Number);
        return isSameRevision || IsSame(old.Spec, now.Spec);
    }

    /// <summary>The version's items without its migrations, in the order of their keys.</summary>
    internal static List<StackItem> ListItems(StackHistory history, int number)
    {
        var items = history.ItemsAt(number).Values;
        var awaited = items.SelectMany(item => item.Service?.Spec.Orch?.DependsOn ?? [])
            .Where(need => need.Condition == DependencyCondition.Completed).Select(need => need.Service).ToHashSet(StringComparer.Ordinal);
        return [.. items.Where(item => item.Service is null || !IsMigration(item.Service.Spec))];

        bool IsMigration(ServiceSpec spec) => spec.Orch?.RunsBeforeDeploy == true || awaited.Contains(spec.Name);
    }

    internal static bool IsSame(List<StackItem> old, List<StackItem> now) =>
        old.Count == now.Count && old.Zip(now).All(pair => IsSame(pair.First, pair.Second));

    /// <summary>Each version gets the settings that only the other one has.</summary>
    internal static bool DifferOnlyInSettings(List<StackItem> old, List<StackItem> now)
    {
        var secrets = KeptSettings.ListSecrets(old.Concat(now)).ToList();
        var fitted = new KeptSettings(now, old).ListItems();
        return IsSame(WithoutSecrets(fitted), WithoutSecrets(new KeptSettings(fitted, now).ListItems()));

        List<StackItem> WithoutSecrets(List<StackItem> items) => items.FindAll(item => !secrets.Contains(item.Key));
    }

    private static VersionKind KindOf(ServiceSpec? old, ServiceSpec? spec)
    {
        if (old is null || spec is null || !IsSame(old, spec))
            return VersionKind.Release;
        return old.TaskTemplate.ForceUpdate == spec.TaskTemplate.ForceUpdate ? VersionKind.Scaling : VersionKind.Restart;
    }
}
