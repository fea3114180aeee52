using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>A registry with one image, <c>NAME:1</c>, that fails as the test says.</summary>
internal sealed class FaultyRegistry : IAsyncDisposable
{
    internal const int LayerBytes = 3_000_000;

    private readonly HttpListener listener = new();
    private readonly Task serving;
    private readonly Dictionary<string, byte[]> blobs = new(StringComparer.Ordinal);

    /// <param name="tar">The layer; null: a file of random bytes.</param>
    internal FaultyRegistry(byte[]? tar = null)
    {
        Address = $"127.0.0.1:{FreePorts.Next()}";
        listener.Prefixes.Add($"http://{Address}/");
        tar ??= TestImages.Tar([TestImages.BinaryFile("noise", RandomNumberGenerator.GetBytes(LayerBytes))]);
        var layer = new MemoryStream();
        using (var gzip = new GZipStream(layer, CompressionLevel.Fastest, leaveOpen: true))
            gzip.Write(tar);
        Layer = Put(layer.ToArray());
        var document = new ImageDocument
        {
            Architecture = HostPlatform.Architecture, Os = HostPlatform.Os,
            Rootfs = new() { DiffIds = [Digests.Compute(SHA256.HashData(tar))] },
        };
        var config = ImageJson.ImageDocument.Write(document);
        Manifest = OciContentJson.OciManifest.Write(
            new OciManifest
            {
                MediaType = MediaTypes.Manifest,
                Config = new() { MediaType = MediaTypes.Config, Digest = Put(config), Size = config.Length },
                Layers = [new() { MediaType = MediaTypes.LayerGzip, Digest = Layer, Size = layer.Length }],
            });
        listener.Start();
        serving = ServeAsync();
    }

    /// <summary>Sees a request first; true: it has responded.</summary>
    internal Func<HttpListenerContext, int, Task<bool>> Fault { get; set; } = (_, _) => Task.FromResult(false);

    internal string Address { get; }

    internal string Image => $"{Address}/some/noise:1";

    /// <summary>The digest of its only layer.</summary>
    internal string Layer { get; }

    internal byte[] Manifest { get; set; }

    /// <summary>Paths asked for, with the range where there was one.</summary>
    internal ConcurrentQueue<string> Requests { get; } = new();

    internal byte[] Blob(string digest) => blobs[digest];

    internal int LayerRequests => Requests.Count(a => a.Contains(Layer, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        listener.Close();
        await serving;
    }

    /// <summary>Sends the beginning of what was announced, then breaks the connection.</summary>
    internal static async Task CutAsync(HttpListenerContext call, byte[] complete, int after)
    {
        call.Response.ContentLength64 = complete.Length;
        await call.Response.OutputStream.WriteAsync(complete.AsMemory(0, after));
        await call.Response.OutputStream.FlushAsync();
        call.Response.Abort();
    }

    /// <summary>Pulls the image into a new store, which must refuse it and keep nothing. Returns the reason.</summary>
    internal async Task<string> RefusalAsync()
    {
        using var store = await StoreFixture.StartAsync();
        var refusal = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.PullAsync(Image, RegistryAuth.Anonymous, store, default));
        Assert.Empty(store.Files("content/blobs/sha256"));
        Assert.Empty(Directory.GetDirectories($"{store.Root}/layers"));
        return refusal.Message;
    }

    /// <summary>Adds a blob and returns its digest.</summary>
    internal string Put(byte[] content)
    {
        var digest = Digests.Compute(SHA256.HashData(content));
        blobs[digest] = content;
        return digest;
    }

    private async Task ServeAsync()
    {
        var handlers = new List<Task>();
        while (listener.IsListening)
        {
            try
            {
                handlers.Add(RespondAsync(await listener.GetContextAsync()));
            }
            catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
            {
                break;
            }
        }
        await Task.WhenAll(handlers);
    }

    private async Task RespondAsync(HttpListenerContext call)
    {
        var path = call.Request.Url!.AbsolutePath;
        var range = call.Request.Headers["Range"];
        Requests.Enqueue(range is null ? path : $"{path} {range}");
        try
        {
            if (await Fault(call, Requests.Count(a => a.StartsWith(path, StringComparison.Ordinal))))
                return;
            var found = path.Contains("/manifests/", StringComparison.Ordinal) ? Manifest : blobs.GetValueOrDefault(path.Split('/')[^1]);
            if (found is null)
            {
                call.Response.StatusCode = path == "/v2/" ? 200 : 404;
                call.Response.Close();
                return;
            }
            if (found == Manifest)
                call.Response.ContentType = MediaTypes.Manifest;
            var from = range is null ? 0 : int.Parse(range["bytes=".Length..^1], System.Globalization.CultureInfo.InvariantCulture);
            call.Response.StatusCode = from >= found.Length ? 416 : range is null ? 200 : 206;
            var rest = found.AsMemory(Math.Min(from, found.Length));
            call.Response.ContentLength64 = rest.Length;
            await call.Response.OutputStream.WriteAsync(rest);
            call.Response.Close();
        }
        catch (Exception e) when (e is HttpListenerException or IOException or ObjectDisposedException)
        {
            // The client has gone.
        }
    }
}
