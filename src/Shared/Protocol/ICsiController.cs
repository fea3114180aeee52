using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Shared.Protocol;

/// <summary>
/// The controller services of the CSI plugins on the leader's host. Every call can be repeated, and throws <see cref="CsiException"/> if
/// it fails. A call that failed may still have had its effect.
/// </summary>
public interface ICsiController
{
    Task<ClusterVolumeInfo> CreateAsync(CsiVolume volume, CancellationToken stop);

    /// <summary>Attaches the volume to a node, and returns the context that the node's plugin needs to mount it.</summary>
    /// <param name="node">The plugin's name for the node.</param>
    Task<IReadOnlyDictionary<string, string>> PublishAsync(CsiVolume volume, string node, CancellationToken stop);

    Task UnpublishAsync(CsiVolume volume, string node, CancellationToken stop);

    Task DeleteAsync(CsiVolume volume, CancellationToken stop);
}

/// <summary>A CSI plugin is missing, or its call failed. The message is for the operator.</summary>
public sealed class CsiException(string message, Exception? inner = null) : Exception(message, inner);
