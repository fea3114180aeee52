using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>The oldest release whose daemons work with this one. Of the releases before it, only the stored data is read.</summary>
public static class OldestRelease
{
    public static Version Version { get; } = new(0, 15, 0);

    /// <summary>The two ways to upgrade a cluster whose managers run an older release.</summary>
    public static string Advice => $"upgrade the cluster to {Version} first, or stop all daemons, install {Release.Version} and start them";

    /// <summary>Whether the text names a release before it. A node that has not reported its release yet is not taken for one.</summary>
    public static bool IsAfter(string? release) => Version.TryParse(release, out var parsed) && parsed < Version;
}
