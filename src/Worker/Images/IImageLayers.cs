using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images;

/// <summary>Provides containers with their images: a config to start from and directories to mount.</summary>
public interface IImageLayers
{
    /// <summary>Finds an image by name, name and digest, id or unambiguous id prefix; null when this host has none.</summary>
    /// <exception cref="ImageException">The reference is not well formed, or a prefix matches several images.</exception>
    ValueTask<ImageRecord?> ResolveAsync(string reference, CancellationToken stop);

    /// <summary>Keeps the clean-up from an image that is about to be used. Call it before <see cref="ResolveAsync"/>.</summary>
    void MarkUsed(string reference);

    /// <exception cref="ImageException">The operator demands a signature for the image, and none was checked when it was
    /// pulled.</exception>
    void DemandSignature(ImageRecord image, string reference);

    /// <summary>
    /// Returns the image's layer directories. They are unpacked when needed and kept until <see cref="ReleaseAsync"/>, even across restarts
    /// and a forced removal of the image. A repeated call for the same holder returns the same directories, so recovery may call it for
    /// each container that it finds.
    /// </summary>
    /// <exception cref="ImageException">No such image, or a layer that cannot be unpacked.</exception>
    ValueTask<LayerStack> AcquireLayersAsync(string imageId, string holderId, CancellationToken stop);

    /// <summary>The name under which a holder acquires a further image, which is only kept, not unpacked. Numbers count from 0.</summary>
    static string FurtherHolder(string holderId, int number) => $"{holderId}+{number}";

    /// <summary>Releases the holder's layers, also those of its further images; does nothing if it has none.</summary>
    ValueTask ReleaseAsync(string holderId, CancellationToken stop);
}
