namespace Orchestrator.Worker.Volumes.Plan;

/// <summary>Selects the volumes that a prune removes. As with Docker, it leaves those of plugins: other hosts may use them.</summary>
internal static class VolumePrunePlan
{
    /// <param name="named">Whether volumes with a name given by the user are removed as well; otherwise only anonymous ones (Engine API
    /// since 1.42).</param>
    internal static IReadOnlyList<string> Build(IReadOnlyList<VolumeView> all, bool named, VolumeFilter filter) =>
        [.. all.Where(v => v.Volume.IsLocal && v.Users.Count == 0 && (named || v.IsAnonymous) && filter.Fits(v))
            .Select(v => v.Volume.Name)];
}
