namespace Orchestrator.Worker.Volumes.Plan;

/// <summary>The volumes that one plugin reports.</summary>
/// <param name="Volumes">Null: it did not respond.</param>
internal sealed record PluginVolumes(string Driver, IReadOnlyList<VolumeView>? Volumes);

/// <summary>Merges this host's volume records with the plugins' responses.</summary>
internal static class VolumeListPlan
{
    /// <summary>
    /// A plugin decides which of its volumes exist, because others can create and remove them too. The record adds labels, options and
    /// users. Volumes of a plugin that does not answer are shown as they were recorded.
    /// </summary>
    internal static IReadOnlyList<VolumeView> Build(IReadOnlyList<VolumeView> recorded, IReadOnlyList<PluginVolumes> responses)
    {
        var known = recorded.ToDictionary(v => v.Volume.Name, StringComparer.Ordinal);
        var responded = responses.Where(a => a.Volumes is not null).Select(a => a.Driver).ToHashSet(StringComparer.Ordinal);
        var all = recorded.Where(v => !responded.Contains(v.Volume.Driver)).ToDictionary(v => v.Volume.Name, StringComparer.Ordinal);
        foreach (var found in responses.SelectMany(a => a.Volumes ?? []))
        {
            if (!known.TryGetValue(found.Volume.Name, out var record))
                all.TryAdd(found.Volume.Name, found);
            else if (record.Volume.Driver == found.Volume.Driver)
                all[found.Volume.Name] = record with { Mountpoint = found.Mountpoint.Length > 0 ? found.Mountpoint : record.Mountpoint };
        }

        return [.. all.Values.OrderBy(v => v.Volume.Name, StringComparer.Ordinal)];
    }
}
