using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.WhatIf;

/// <summary>A finding on data, with its volume; null for a directory of the host.</summary>
internal sealed record DataOutcome(WhatIfVolume? Volume, WhatIfFinding Finding);

/// <summary>Describes the consequences of a scenario for the data on its nodes.</summary>
internal static class DataOutcomePlan
{
    /// <param name="serving">Counts a service's serving tasks after the scenario.</param>
    internal static List<DataOutcome> Plan(WhatIfRun run, IEnumerable<SlotOutcome> slots, Func<ServiceId, int> serving)
    {
        var owned =
            from node in run.Scenario.Nodes
            from volume in run.Before.VolumeIndex.OnNode(node).Select(name => run.Before.Volumes[name]).WithDataOrPath()
            where volume.Primary == node
            select Judge(run, volume, serving);
        return [.. owned.OfType<DataOutcome>(), .. slots.SelectMany(slot => Unowned(run, slot)).Distinct()];
    }

    /// <summary>Null: the volume stays on a node that is only drained.</summary>
    private static DataOutcome? Judge(WhatIfRun run, OwnedVolume volume, Func<ServiceId, int> serving)
    {
        var after = run.After.Volumes.GetValueOrDefault(volume.Name) ?? volume;
        var user = volume.Services.Select(run.Before.Services.GetValueOrDefault).FirstOrDefault(found => found is not null);
        var (from, to) = (run.Hostname(volume.Primary), run.Hostname(after.Primary));

        if (volume.IsReplaceable && run.Scenario.Lost.Contains(volume.Primary))
        {
            var next = after.Primary == volume.Primary ? "" : $", and would start empty on {to}";
            var note = new WhatIfFinding(WhatIfVerdict.Survives, $"{volume.Title} has no data{next}");
            return new(null, note with { Service = user?.Spec.Name, Volume = volume.Name });
        }

        // The other members of a set have the data too.
        var withoutData = user is null || (ServiceOutcomePlan.Majority(run, user) is { } needed && serving(user.Id) >= needed)
            ? WhatIfVerdict.Degraded
            : WhatIfVerdict.Fails;
        if (volume.NodePath is not null)
        {
            var away = new WhatIfFinding(
                withoutData, $"{volume.Title} would be unavailable: only {from} has it, with no standby copy and no backup");
            return run.Scenario.Lost.Contains(volume.Primary) ? new(null, away with { Service = user?.Spec.Name }) : null;
        }

        if (after.Primary == volume.Primary)
        {
            var backup = volume.Status.Backup?.SnapshotTime;
            var copies = run.Quorum.Holds
                ? $"no standby copy could take over from {from}"
                : $"no standby copy takes over from {from} without a quorum";
            var saved = backup is { } at ? $"its last backup is {Age(run, at)}" : "it has no backup";
            return run.Scenario.Lost.Contains(volume.Primary)
                ? Outcome(WhatIfVolumeOutcome.Away, withoutData, backup, $"would be unavailable: {copies}, and {saved}")
                : null;
        }

        if (after.Origin.Kind == VolumeOriginKind.Move)
            return Outcome(WhatIfVolumeOutcome.Moves, WhatIfVerdict.Survives, null, $"would be copied from {from} to {to}");
        if (after.Origin.Kind == VolumeOriginKind.Failover)
        {
            var instant = volume.CopyOn(after.Primary)?.SnapshotTime;
            return Outcome(WhatIfVolumeOutcome.Failover, WhatIfVerdict.Survives, instant, $"would fail over to its standby copy on {to}"
                + $"{(instant is { } copied ? $", which is {Age(run, copied)}" : "")}: later writes would be lost");
        }

        return Outcome(WhatIfVolumeOutcome.Left, volume.Policy.Data == VolumeDataMode.Local ? WhatIfVerdict.Survives : withoutData, null,
            $"would stay on {from}, and its task would start on {to} without the data");

        DataOutcome Outcome(WhatIfVolumeOutcome outcome, WhatIfVerdict verdict, DateTimeOffset? copiedAt, string text) => new(
            new(volume.Name, from, outcome)
            {
                Service = user?.Spec.Name, To = outcome == WhatIfVolumeOutcome.Away ? null : to, CopiedAt = copiedAt,
            },
            new(verdict, $"volume {volume.Name} {text}") { Service = user?.Spec.Name, Volume = volume.Name });
    }

    /// <summary>The data that a moved task leaves behind, and of which the cluster has no record.</summary>
    private static IEnumerable<DataOutcome> Unowned(WhatIfRun run, SlotOutcome slot)
    {
        if (slot is not { Old: { } old, Task: { Outcome: WhatIfTaskOutcome.Moves, From: { } from, Service: var service } })
            yield break;
        var owned = SlotVolumes.For(old).Where(mounted => run.Before.VolumeIndex.IsUsedBy(mounted.Name, old.ServiceId, old.Slot));
        foreach (var name in LocalVolumes.Names(old.Spec).Except(owned.Select(mounted => mounted.Mount.Source!), StringComparer.Ordinal))
        {
            var text = $"{service} would leave its local volume {name} on {from}: each node has a volume of its own with that name";
            yield return new(
                new(name, from, WhatIfVolumeOutcome.Left) { Service = service },
                new(WhatIfVerdict.Degraded, text) { Service = service, Volume = name });
        }

        foreach (var bind in (old.Spec.ContainerSpec?.Mounts ?? []).Where(mount => mount is { Type: "bind", ReadOnly: false }))
        {
            var text = $"{service} would leave the files of {bind.Source} on {from}: its new node must have that path too";
            yield return new(null, new(WhatIfVerdict.Survives, text) { Service = service });
        }
    }

    private static string Age(WhatIfRun run, DateTimeOffset instant) => $"{HumanDuration.Format(run.Now - instant).ToLowerInvariant()} old";
}
