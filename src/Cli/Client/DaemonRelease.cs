using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client;

/// <summary>Asks for the daemon's release before a request that an older daemon would misread.</summary>
internal static class DaemonRelease
{
    internal const string VersionPath = "/version";

    /// <summary>A version that is no release's counts as older than all.</summary>
    internal static async Task<Version> ReadReleaseAsync(this EngineClient client, CancellationToken stop)
    {
        var daemon = await client.GetAsync<VersionReply>(VersionPath, stop);
        return Version.TryParse(daemon.Version, out var release) ? release : new(0, 0);
    }
}
