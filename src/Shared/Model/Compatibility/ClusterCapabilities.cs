namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>
/// The cluster capabilities: what the nodes of <see cref="OldestRelease"/> lack, and a rolling upgrade must take into account. Code asks
/// for a capability by its name, and compares no versions or rules numbers itself.
/// </summary>
public static class ClusterCapabilities
{
    private static readonly Version Release16 = new(0, 16, 0);
    private static readonly List<ClusterCapability> Entries = [];

    public static IReadOnlyList<ClusterCapability> All => Entries;

    /// <summary>A deploy runs a completed service again only if its file says so, whichever release has created the stack.</summary>
    public static ClusterCapability SeedsRunOnce { get; } = Add(new("a seed that runs once", Release16, CapabilityScope.Managers));

    /// <summary>An older manager ignores the member, and writes its own snapshots without it.</summary>
    public static ClusterCapability SnapshotReleases { get; } = Add(new("a snapshot that names its release", Release16, CapabilityScope.Node)
    {
        StoredProperties = ["Header.Release"],
    });

    private static ClusterCapability Add(ClusterCapability capability)
    {
        Entries.Add(capability);
        return capability;
    }
}
