using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>The owned volumes for a command that watches the cluster. The manager's watch does not have them.</summary>
internal sealed class VolumePoll(EngineClient client, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private IReadOnlyList<VolumeOverview> volumes = [];
    private long? readAt;

    internal async Task<IReadOnlyList<VolumeOverview>> ReadAsync(CancellationToken stop)
    {
        if (readAt is not { } last || time.GetElapsedTime(last) >= Interval)
            (volumes, readAt) = (await client.OwnedVolumesAsync(stop), time.GetTimestamp());
        return volumes;
    }

    /// <summary>Makes the next read ask the manager.</summary>
    internal void Expire() => readAt = null;
}
