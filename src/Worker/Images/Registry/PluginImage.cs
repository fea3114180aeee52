using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// A plugin in a registry: an image whose config describes a plugin. Its blobs are on this host only during the transfer.
/// </summary>
internal sealed class PluginImage(
    ImageStorage content, RegistrySession session, RegistryClientSettings host, Pins.Scope scope, ImageReference name)
{
    internal required IProgress<ProgressMessage> Progress { get; init; }

    internal const string ConfigType = "application/vnd.docker.plugin.v1+json";

    private OciManifest? manifest;

    /// <summary>Returns the plugin's config.</summary>
    /// <exception cref="ImageException">The registry does not have it, or it is an ordinary image.</exception>
    internal async Task<byte[]> ConfigAsync(CancellationToken stop)
    {
        var manifests = new Manifests(session, name);
        var remote = await manifests.ForAsync(Platforms.Host, await manifests.HeadAsync(stop), stop);
        manifest = RegistryResponseReader.Parse(remote.Bytes, $"the manifest of {name.Familiar}", OciContentJson.OciManifest);
        if (manifest.Config.MediaType != ConfigType) // Docker's client matches the end of the message, and suggests an image pull
            throw ImageException.Invalid(
                $"{name.Familiar} is an image, not a plugin: Encountered remote \"{manifest.Config.MediaType}\"(image) when fetching");
        if (manifest.Config.Size > RegistryResponseReader.MaxDocumentBytes)
            throw ImageException.Bad($"the config of {name.Familiar} is too large: {manifest.Config.Size} bytes");
        await using var config = await BringAsync(manifest.Config, $"the config of {name.Familiar}", stop);
        var bytes = new byte[config.Length];
        await config.ReadExactlyAsync(bytes, stop);
        return bytes;
    }

    /// <summary>Downloads the layers, the lowest first. Call it after <see cref="ConfigAsync"/>.</summary>
    internal async Task LayersAsync(Action<Stream, string> use, CancellationToken stop)
    {
        foreach (var layer in manifest!.Layers)
        {
            var what = $"layer {ImageIds.Short(layer.Digest)} of {name.Familiar}";
            await using var stream = await BringAsync(layer, what, stop);
            await Task.Run(() => use(stream, what), stop);
            Progress.Report(ProgressMessage.State("Pull complete", ImageIds.Short(layer.Digest)));
        }
    }

    /// <summary>Uploads a plugin.</summary>
    /// <param name="config">Makes the config from the layer's digest.</param>
    /// <param name="layerPath">The compressed root file system.</param>
    internal async Task PushAsync(Func<string, byte[]> config, string layerPath, CancellationToken stop)
    {
        await using var file = File.OpenRead(layerPath);
        var layer = await Task.Run(() => content.Blobs.Put(file, null, scope), stop);
        var described = content.Blobs.Put(config(layer.Digest), scope);
        var upload = new BlobUpload(session, name.Path, host, content.Blobs);
        foreach (var (blob, what) in new[] { (layer, "the root file system"), (described, "the config") })
        {
            var transfer = new TransferProgress(Progress, ImageIds.Short(blob.Digest), host.Time);
            if (!await upload.HasAsync(blob.Digest, stop))
                await upload.RunAsync(blob, $"{what} of {name.Familiar}", current => transfer.ReportBytes("Pushing", current, blob.Size), stop);
            transfer.ReportStatus("Pushed");
        }

        var bytes = OciContentJson.OciManifest.Write(
            new OciManifest
            {
                MediaType = MediaTypes.DockerManifest,
                Config = new() { MediaType = ConfigType, Digest = described.Digest, Size = described.Size },
                Layers = [new() { MediaType = MediaTypes.DockerLayerGzip, Digest = layer.Digest, Size = layer.Size }],
            });
        await new Manifests(session, name).PutAsync(name.Tag!, MediaTypes.DockerManifest, bytes, stop);
        var digest = Digests.Compute(SHA256.HashData(bytes));
        Progress.Report(ProgressMessage.State($"{name.Tag}: digest: {digest} size: {bytes.Length}"));
        Progress.Report(new() { Aux = new(null) { Tag = name.Tag, Digest = digest, Size = bytes.Length } });
    }

    private async Task<Stream> BringAsync(Descriptor blob, string what, CancellationToken stop)
    {
        if (!Digests.IsValid(blob.Digest) || blob.Size < 0)
            throw ImageException.Bad(
                $"the manifest of {name.Familiar} contains an invalid sha256 digest or size: \"{blob.Digest}\" with {blob.Size} bytes");
        scope.Add(blob.Digest);
        var transfer = new TransferProgress(Progress, ImageIds.Short(blob.Digest), host.Time);
        if (!content.Blobs.Has(blob.Digest))
            await new BlobDownload(session, name.Path, host, content.Blobs, scope).RunAsync(
                blob, what, current => transfer.ReportBytes("Downloading", current, blob.Size), stop);
        return content.Blobs.Open(blob.Digest);
    }
}
