using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Downloads one blob into the content store. If the connection breaks, the download continues where it stopped.</summary>
internal sealed class BlobDownload(
    RegistrySession session, string repository, RegistryClientSettings host, BlobStore blobs, Pins.Scope scope)
{
    private const int ChunkSize = 256 * 1024;

    /// <exception cref="ImageException">The bytes do not match the digest, or the registry failed.</exception>
    internal async Task RunAsync(Descriptor blob, string what, Action<long> onProgress, CancellationToken stop)
    {
        using var writer = blobs.Writer(scope);
        await FillAsync(writer, blob, what, onProgress, stop);
        try
        {
            await Task.Run(() => writer.Commit(blob.Digest), stop);
        }
        catch (ImageException e)
        {
            throw ImageException.Bad($"{e.Message} ({what}, from {session.Endpoint.Name})", e);
        }
    }

    /// <summary>As <see cref="RunAsync"/>, but leaves it to the caller to check and store what has arrived.</summary>
    internal async Task FillAsync(BlobWriter writer, Descriptor blob, string what, Action<long> onProgress, CancellationToken stop)
    {
        var urls = SourceUrls(blob);
        for (var i = 0; writer.Length < blob.Size;)
        {
            try
            {
                await host.UntilReached.ExecuteAsync(
                    async token => await ResumeAsync(urls[i], blob, what, writer, onProgress, token), stop);
            }
            catch (ImageException e) when (e.Fault != ImageFault.BadContent && i + 1 < urls.Length)
            {
                i++;
            }
        }
    }

    /// <summary>The registry, and the addresses that the manifest gives for a layer that registries may not distribute.</summary>
    private ImmutableArray<string> SourceUrls(Descriptor blob) =>
    [
        $"v2/{repository}/blobs/{blob.Digest}",
        .. (blob.Urls ?? []).Where(
            url => Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Scheme is "https" or "http" && session.MayAsk(address)),
    ];

    /// <summary>Fails only if it received nothing: every received byte resets the count of failed attempts.</summary>
    private async Task ResumeAsync(
        string sourceUrl, Descriptor blob, string what, BlobWriter writer, Action<long> onProgress, CancellationToken stop)
    {
        var before = writer.Length;
        try
        {
            await ReceiveAsync(sourceUrl, blob, what, writer, onProgress, stop);
        }
        catch (ImageException e) when (e.Fault == ImageFault.Unreachable && writer.Length > before)
        {
            await Task.Delay(host.RetryDelay(1), host.Time, stop);
        }
    }

    private async Task ReceiveAsync(
        string sourceUrl, Descriptor blob, string what, BlobWriter writer, Action<long> onProgress, CancellationToken stop)
    {
        var from = writer.Length;
        using var response = await session.SendAsync(
            HttpMethod.Get,
            sourceUrl,
            r => r.Headers.Range = from > 0 ? new RangeHeaderValue(from, null) : null,
            stop);
        if (response.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            throw ImageException.Bad($"filesystem layer verification failed for digest {blob.Digest}: "
                + $"{what} is incomplete at {session.Endpoint.Name}, which has only {from} of {blob.Size} bytes");
        await session.CheckAsync(response, what, stop);
        await using var body = await response.Content.ReadAsStreamAsync(stop);
        // A registry that does not support ranges sends the blob from its beginning. The bytes that this host has are skipped, and the
        // digest covers the whole blob.
        var skip = response.StatusCode == HttpStatusCode.PartialContent ? 0 : from;
        var buffer = new byte[ChunkSize];
        while (writer.Length < blob.Size)
        {
            var read = await session.ReadAsync(body, buffer, what, stop);
            if (read == 0)
                throw session.Unreachable($"closed the connection before the end of {what}");
            var known = (int)Math.Min(skip, read);
            skip -= known;
            if (writer.Length + read - known > blob.Size)
                throw ImageException.Bad($"{what} is longer than its {blob.Size} bytes at {session.Endpoint.Name}");
            writer.Write(buffer.AsSpan(known, read - known));
            onProgress(writer.Length);
        }
    }
}
