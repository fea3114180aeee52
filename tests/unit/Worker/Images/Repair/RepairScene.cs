using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;
using Orchestrator.Worker.Images.Repair;
using Orchestrator.Worker.Images.Unpack;
using static Orchestrator.Tests.Support.TestImages;

namespace Orchestrator.Tests.Unit.Worker.Images.Repair;

/// <summary>The forms in which a node stores a layer's archive.</summary>
public enum ArchiveKind
{
    /// <summary>The unpacked files are the only copy.</summary>
    Split,
    Plain,
    Gzip,
}

/// <summary>A node with one image of one layer. One port on loopback plays the image's registry and two managers.</summary>
internal sealed class RepairScene : IAsyncDisposable
{
    private readonly TemporaryDirectory root = new();
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource ends = new();
    private readonly Task serving;
    private readonly byte[] archive;

    private RepairScene(ArchiveKind kind)
    {
        listener.Start();
        serving = ServeAsync();
        Image = $"{listener.LocalEndpoint}/app:1";
        Program = RandomNumberGenerator.GetBytes(kind == ArchiveKind.Plain ? 1000 : LayerStore.MinSplitBytes * 3);
        (TarEntry, byte[])[] entries =
        [
            Folder("usr"), BinaryFile("usr/bin/app", Program, "4755"), Symlink("bin", "/usr/bin"), TextFile("bin/config", "text"),
            (new() { Name = "usr/second", Kind = TarKind.HardLink, LinkName = "usr/bin/app" }, []),
            TextFile("empty", ""), TextFile(".wh.gone", ""), .. kind == ArchiveKind.Gzip ? [TextFile("empty", "replaced")] : NoEntries,
        ];
        var tar = Tar(entries);
        DiffId = Digests.Compute(SHA256.HashData(tar));
        Blob = kind == ArchiveKind.Gzip ? Compress(tar) : tar;
        archive = WithLayer(Archive(Image, new(), entries), Blob);
    }

    internal string Image { get; }
    internal byte[] Program { get; }
    internal string DiffId { get; }
    internal byte[] Blob { get; }
    internal ImageStore Store { get; private set; } = null!;
    internal RecordingLogger<ImageStore> Log { get; } = new();

    /// <summary>The bytes that <c>manager1</c>, <c>manager2</c> and the registry, <c>v2</c>, send for the layer.</summary>
    internal Dictionary<string, byte[]> Sources { get; } = [];

    /// <summary>The sources that were asked for the layer.</summary>
    internal List<string> Asked { get; } = [];

    internal ImageRepair Repair =>
        new(Store, () => [Manager("manager1"), Manager("manager2")], (_, _) => Task.FromResult(new ImageLocations()));

    internal string BlobPath => Store.Content.Blobs.PathOf(Digests.Compute(SHA256.HashData(Blob)));

    private static (TarEntry, byte[])[] NoEntries => [];

    internal static async Task<RepairScene> StartAsync(ArchiveKind kind)
    {
        LayerOwners.SkipWithoutRoot();
        var scene = new RepairScene(kind);
        await scene.RestartAsync();
        await scene.LoadAsync();
        Assert.Equal(kind != ArchiveKind.Split, File.Exists(scene.BlobPath));
        return scene;
    }

    internal string PathOf(string file) => $"{Store.Content.Layers.DiffOf(DiffId)}/{file}";

    internal Task LoadAsync() => Store.LoadAsync(new MemoryStream(archive), new Progress<ProgressMessage>(), CancellationToken.None);

    internal async Task RestartAsync()
    {
        Store?.Dispose();
        var settings = new RegistryClientSettings { Attempts = 2, Backoff = new() { First = TimeSpan.FromMilliseconds(1) }, Log = Log };
        var options = new ImageStoreOptions { DataRoot = root.Path, Registries = settings };
        Store = await ImageStore.OpenAsync(options, new BuildStorage(root.Path, TimeProvider.System), CancellationToken.None);
        Assert.Empty(Store.Damaged);
    }

    public async ValueTask DisposeAsync()
    {
        await ends.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        ends.Dispose();
        Store.Dispose();
        root.Dispose();
    }

    private static byte[] Compress(byte[] tar)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
            gzip.Write(tar);
        return packed.ToArray();
    }

    private static byte[] WithLayer(byte[] image, byte[] layer)
    {
        var (scanner, files) = (new TarScanner(new MemoryStream(image)), new List<(TarEntry, byte[])>());
        while (scanner.Next() is { } entry)
        {
            var bytes = new byte[entry.Size];
            scanner.Content.ReadExactly(bytes);
            files.Add(BinaryFile(entry.Name, entry.Name.EndsWith("layer.tar", StringComparison.Ordinal) ? layer : bytes));
        }

        return Tar(files);
    }

    private RegistryEndpoint Manager(string name) => new("", new($"http://{listener.LocalEndpoint}/{name}/"), true, IsMirror: true);

    private async Task ServeAsync()
    {
        var request = new byte[8192];
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync(ends.Token);
            var stream = client.GetStream();
            var words = Encoding.ASCII.GetString(request, 0, await stream.ReadAsync(request, ends.Token)).Split(' ');
            if (words[0] != "GET")
                continue; // the client tries TLS first
            var body = words[1].EndsWith("/v2/", StringComparison.Ordinal) ? [] : FindLayer(words[1].Split('/')[1]);
            var head = $"HTTP/1.1 {(body is null ? 404 : 200)} \r\nConnection: close\r\nContent-Length: {body?.Length ?? 0}\r\n\r\n";
            await stream.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. body ?? []], ends.Token);
        }
    }

    private byte[]? FindLayer(string source)
    {
        Asked.Add(source);
        return Sources.GetValueOrDefault(source);
    }
}
