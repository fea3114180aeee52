using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Trust;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>A build cache in a registry. It is read blob by blob, and never listed as an image of this host.</summary>
/// <param name="call">Makes a call that has these rights.</param>
internal sealed class CacheRepository(
    ImageStorage content, BlobDownloads downloads, Func<string, RegistryCall> call, ImageReference name, Pins.Scope scope)
{
    private const int MaxPlatforms = 16;

    private readonly RegistryCall pullCall = call("pull");

    /// <summary>Its layers become parts of images, so it needs a signature wherever they do.</summary>
    internal Task<List<byte[]>> ManifestsAsync(CancellationToken stop) => pullCall.RunAsync(async session =>
    {
        var manifests = new Manifests(session, name);
        var head = await manifests.HeadAsync(stop);
        await new SignatureCheck(session, pullCall.Host.Options.TrustRoot, content.Signed).DemandAsync(name, head.Descriptor.Digest, stop);
        var images = new List<byte[]>();
        foreach (var listed in head.Index(name.Familiar).Manifests.Where(m => m.Platform?.Os == HostPlatform.Os).Take(MaxPlatforms))
            images.Add((await manifests.GetAsync(listed, stop)).Bytes);
        return images.Count > 0 ? images : [head.Bytes];
    }, stop);

    internal Task FetchAsync(Descriptor blob, CancellationToken stop) => downloads.EnsureAsync(
        blob.Digest,
        () => content.Blobs.Has(blob.Digest),
        () => pullCall.RunAsync(async session =>
        {
            var what = $"content {ImageIds.Short(blob.Digest)} of {name.Familiar}";
            content.Blobs.EnsureFreeSpace(blob.Size, what);
            await new BlobDownload(session, name.Path, pullCall.Host, content.Blobs, scope).RunAsync(blob, what, _ => { }, stop);
            return true;
        }, stop),
        stop);

    internal async Task PushAsync(StoredImage cache, CancellationToken stop)
    {
        using (var compressed = content.Pins.Open())
        {
            await call("pull,push").RunAsync(async session =>
            {
                await new ImagePush(content, session, pullCall.Host, compressed, NoProgress.Progress).RunAsync(name, cache, stop);
                return true;
            }, stop);
        }

        await Task.Run(content.Collect, stop);
    }
}
