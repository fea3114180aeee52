using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client;

/// <summary>Asks for the daemon's release before a request that an older daemon would misread.</summary>
internal static class DaemonRelease
{
    internal static async Task<bool> HasReleaseOfAsync(this EngineClient client, ClusterCapability capability, CancellationToken stop)
    {
        var daemon = await client.GetAsync<VersionReply>("/version", stop);
        return Version.TryParse(daemon.Version, out var release) && release >= capability.Release;
    }
}
