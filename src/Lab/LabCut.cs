using System.Collections.Immutable;

namespace Orchestrator.Lab;

/// <summary>A network partition, in both directions: between two hosts, or between one host and all others.</summary>
/// <param name="From">The other host; null: all others.</param>
public sealed record LabCut(string Host, string? From)
{
    public bool Names(string host) => Host == host || From == host;

    /// <summary>The cut with its hosts in a fixed order, so that the same cut is always equal.</summary>
    public LabCut Ordered() => From is not null && string.CompareOrdinal(Host, From) > 0 ? new LabCut(From, Host) : this;
}

/// <summary>Frames that the switch drops: those that enter at one port, leave at another, or both.</summary>
/// <param name="Input">The port; null: any.</param>
/// <param name="Output">The port; null: any.</param>
public sealed record DroppedFrames(string? Input, string? Output);

/// <summary>Keeps the list of cuts, and turns it into the frames that the switch drops.</summary>
public static class LabCutPlan
{
    public static ImmutableArray<LabCut> Add(IEnumerable<LabCut> cuts, LabCut more) => [.. cuts.Append(more.Ordered()).Distinct()];

    /// <summary>Removes the cuts that name the host; without a host, all cuts.</summary>
    public static ImmutableArray<LabCut> Heal(IEnumerable<LabCut> cuts, string? host) =>
        host is null ? [] : [.. cuts.Where(c => !c.Names(host))];

    public static ImmutableArray<DroppedFrames> Drops(IEnumerable<LabCut> cuts) =>
    [
        .. cuts.SelectMany(cut => cut.From is { } other
            ? (DroppedFrames[])[new(cut.Host, other), new(other, cut.Host)]
            : [new(cut.Host, null), new(null, cut.Host)]),
    ];
}
