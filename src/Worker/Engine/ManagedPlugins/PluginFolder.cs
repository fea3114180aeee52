using System.IO.Compression;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>The files of one managed plugin.</summary>
/// <param name="path">Below <c>DATA-ROOT/plugins</c>.</param>
internal sealed class PluginFolder(string path)
{
    private const string Config = "config.json";
    private const string Root = "rootfs/";
    private const int MaxConfigBytes = 1 << 20;
    private const ulong SharedFlag = 1 << 20;

    internal string Path => path;

    internal string RootFs => System.IO.Path.Combine(path, "rootfs");

    /// <summary>The root file system as it was installed, for a push.</summary>
    internal string Layer => System.IO.Path.Combine(path, "layer.tar.gz");

    /// <summary>The log of the program's output.</summary>
    internal string Log => System.IO.Path.Combine(path, "output.log");

    /// <summary>The directory of the host that the plugin has as its <c>PropagatedMount</c>.</summary>
    internal string Propagated => System.IO.Path.Combine(path, "propagated-mount");

    /// <summary>Whether the plugin's installation is complete.</summary>
    internal bool IsComplete => File.Exists(Record);

    private string Record => System.IO.Path.Combine(path, "plugin.json");

    internal InstalledPlugin Read() => ModelJson.Read<InstalledPlugin>(File.ReadAllBytes(Record));

    internal void Write(InstalledPlugin plugin) => AtomicFile.Replace(Record, ModelJson.Write(plugin));

    /// <summary>
    /// Unpacks what <c>docker plugin create</c> sends: a <c>config.json</c>, and the root file system in <c>rootfs</c>. Returns the
    /// config.
    /// </summary>
    /// <exception cref="ImageException">The archive is damaged, or one of the two is missing.</exception>
    internal async Task<PluginConfig> ReceiveAsync(Stream archive, CancellationToken stop)
    {
        var spool = System.IO.Path.Combine(path, "archive");
        await using (var file = new FileStream(spool, FileMode.Create, FileAccess.Write))
            await archive.CopyToAsync(file, stop);
        var config = await Task.Run(
            () =>
            {
                using var received = File.OpenRead(spool);
                return Unpack(received, stop);
            },
            stop);
        File.Delete(spool);
        return config;
    }

    private PluginConfig Unpack(FileStream archive, CancellationToken stop)
    {
        Directory.CreateDirectory(RootFs);
        byte[]? config = null;
        using var plain = Compression.Open(archive, "the plugin");
        using var unpacker = new LayerUnpacker(RootFs, WhiteoutMode.Keep);
        var tar = new TarScanner(plain);
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            var name = entry.Name.StartsWith("./", StringComparison.Ordinal) ? entry.Name[2..] : entry.Name;
            if (name == Config && entry.Size <= MaxConfigBytes)
                config = ReadAll(tar.Content, entry.Size);
            else if (name.StartsWith(Root, StringComparison.Ordinal) && name.Length > Root.Length)
            {
                var link = entry.Kind == TarKind.HardLink ? Below(entry.LinkName) : entry.LinkName;
                unpacker.Apply(entry with { Name = name[Root.Length..], LinkName = link }, tar.Content);
            }
        }

        unpacker.Finish();
        if (config is null)
            throw ImageException.Invalid("the plugin has no config.json beside its folder rootfs");
        Pack(stop);
        return ReadConfig(config);
    }

    /// <summary>Adds a layer of a pulled plugin.</summary>
    internal void Unpack(Stream layer, string what, CancellationToken stop)
    {
        Directory.CreateDirectory(RootFs);
        using var plain = Compression.Open(layer, what);
        using var unpacker = new LayerUnpacker(RootFs, WhiteoutMode.Keep);
        var tar = new TarScanner(plain);
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            if (System.IO.Path.GetFileName(entry.Name.TrimEnd('/')).StartsWith(".wh.", StringComparison.Ordinal))
                throw ImageException.Bad(
                    $"{what} removes {entry.Name} of another layer: "
                    + "orch installs only plugins whose layers add files, as 'docker plugin create' makes them");
            unpacker.Apply(entry, tar.Content);
        }

        unpacker.Finish();
    }

    /// <summary>Keeps the root file system as it is now.</summary>
    internal void Pack(CancellationToken stop)
    {
        using var file = new FileStream(Layer, FileMode.Create, FileAccess.Write);
        using var gzip = new GZipStream(file, CompressionLevel.Fastest);
        LayerTar.Write(RootFs, gzip, stop);
    }

    /// <summary>Makes the directory whose mounts the host and the plugin share.</summary>
    internal void Share()
    {
        Directory.CreateDirectory(Propagated);
        if (Mounts.IsMounted(Propagated))
            return;
        Mounts.Mount(Propagated, Propagated, null, Mounts.BindFlag | Mounts.RecursiveFlag, null);
        Mounts.Mount(null, Propagated, null, SharedFlag | Mounts.RecursiveFlag, null);
    }

    internal void Delete()
    {
        // Read again each time: one unmount can end several entries, because the propagated directory is shared.
        while (Mounts.Below(path) is [var point, ..])
            Mounts.Unmount(point);
        if (Directory.Exists(path))
            FileTree.Delete(path);
    }

    /// <exception cref="ImageException">It is not the config of a plugin.</exception>
    internal static PluginConfig ReadConfig(byte[] config)
    {
        try
        {
            return ModelJson.Read<PluginConfig>(config) is { Entrypoint.Count: > 0, Interface.Socket: { Length: > 0 } socket } read
                && !socket.Contains('/')
                ? read
                : throw ImageException.Invalid(
                    "the plugin's config.json needs an entrypoint, and in interface.socket the name of the socket");
        }
        catch (System.Text.Json.JsonException e)
        {
            throw ImageException.Invalid($"the plugin's config.json is not valid: {e.Message}");
        }
    }

    private static string Below(string name) => name.StartsWith(Root, StringComparison.Ordinal) ? name[Root.Length..] : name;

    private static byte[] ReadAll(Stream content, long size)
    {
        var bytes = new byte[size];
        content.ReadExactly(bytes);
        return bytes;
    }
}
