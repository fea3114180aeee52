namespace Orchestrator.Worker.Volumes.Plan;

/// <summary>The filters of a list of volumes.</summary>
internal sealed record VolumeFilter
{
    /// <summary>True: used by no container and no service; false: used by one.</summary>
    public bool? Dangling { get; init; }

    /// <summary>The volumes that services need, for <see cref="Dangling"/>.</summary>
    public IReadOnlyCollection<string> OfServices { get; init; } = [];

    public IReadOnlyList<string> Names { get; init; } = [];
    public IReadOnlyList<string> Drivers { get; init; } = [];

    /// <summary>Each <c>KEY</c> or <c>KEY=VALUE</c>; the volume must have all of them.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>A volume with any of these labels is left out.</summary>
    public IReadOnlyList<string> NotLabels { get; init; } = [];

    internal bool Fits(VolumeView volume) =>
        (Dangling is not { } dangling || dangling == IsDangling(volume))
        && (Names.Count == 0 || Names.Any(n => volume.Volume.Name.Contains(n, StringComparison.Ordinal)))
        && (Drivers.Count == 0 || Drivers.Contains(volume.Volume.Driver))
        && Labels.All(l => HasLabel(volume.Volume.Labels, l))
        && !NotLabels.Any(l => HasLabel(volume.Volume.Labels, l));

    /// <summary>Scripts remove what is dangling, and a kept copy may have writes that no other copy has. A prune spares it too.</summary>
    private bool IsDangling(VolumeView volume) =>
        volume is { Users.Count: 0, Volume.Kept: null } && !OfServices.Contains(volume.Volume.Name);

    private static bool HasLabel(IReadOnlyDictionary<string, string> labels, string wanted)
    {
        var at = wanted.IndexOf('=', StringComparison.Ordinal);
        return at < 0 ? labels.ContainsKey(wanted) : labels.TryGetValue(wanted[..at], out var value) && value == wanted[(at + 1)..];
    }
}
