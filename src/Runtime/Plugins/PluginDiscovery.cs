using System.Collections.Immutable;
using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Runtime.Plugins;

/// <summary>
/// Finds plugins where Docker does: a socket <c>NAME.sock</c>, a file <c>NAME.spec</c> with an address, or a file <c>NAME.json</c> with
/// address and certificates. Each can also be in a directory <c>NAME</c>.
/// </summary>
/// <param name="sockets">The directory of the sockets.</param>
/// <param name="descriptions">The directories of the files.</param>
public sealed class PluginDiscovery(string sockets, ImmutableArray<string> descriptions)
{
    private static readonly string[] Schemes = ["unix", "tcp", "http", "https"];

    public static PluginDiscovery DockerDefaults { get; } =
        new("/run/docker/plugins", ["/etc/docker/plugins", "/usr/lib/docker/plugins"]);

    /// <summary>The folder in which a plugin's socket is found, for messages.</summary>
    public string Sockets => sockets;

    public IReadOnlyList<string> Names() =>
        [.. Names(sockets, ".sock").Concat(descriptions.SelectMany(folder => Names(folder, ".spec", ".json")))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    /// <summary>Null: nothing describes a plugin of this name.</summary>
    /// <exception cref="PluginException">The plugin's file is not usable.</exception>
    public PluginLocation? Find(string name)
    {
        if (name.Contains('/') || name is "" or "." or "..")
            return null;
        if (Paths(sockets, name, ".sock").FirstOrDefault(IsSocket) is { } socket)
            return new PluginLocation(name, new Uri("unix://" + socket));
        foreach (var folder in descriptions)
        {
            if (Paths(folder, name, ".spec").FirstOrDefault(File.Exists) is { } spec)
                return new PluginLocation(name, Address(InputFile.ReadText(spec).Trim(), spec));
            if (Paths(folder, name, ".json").FirstOrDefault(File.Exists) is { } json)
                return Read(name, json);
        }

        return null;
    }

    private static PluginLocation Read(string name, string path)
    {
        try
        {
            var file = PluginJson.PluginFile.Read(InputFile.Read(path));
            return new PluginLocation(name, Address(file?.Addr ?? "", path), file?.Tls);
        }
        catch (JsonException e)
        {
            throw new PluginException(PluginFault.NotFound, $"the plugin's file {path} is not valid JSON: {e.Message}", e);
        }
    }

    private static Uri Address(string text, string path) =>
        Uri.TryCreate(text, UriKind.Absolute, out var address) && Schemes.Contains(address.Scheme)
        ? address
        : throw new PluginException(PluginFault.NotFound,
            $"the plugin's file {path} names no address such as unix:///run/name.sock or tcp://localhost:8080, but '{text}'");

    private static bool IsSocket(string path) =>
        Path.Exists(path)
            && FileOps.Status(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path) is { Kind: FileKind.Socket };

    private static string[] Paths(string folder, string name, string extension) =>
        [Path.Combine(folder, name + extension), Path.Combine(folder, name, name + extension)];

    private static IEnumerable<string> Names(string folder, params string[] extensions) => !Directory.Exists(folder)
        ? []
        : Directory.EnumerateFileSystemEntries(folder)
            .Select(path => (Path: path, Name: Path.GetFileNameWithoutExtension(path)))
            .Where(found => extensions.Contains(Path.GetExtension(found.Path))
                || extensions.Any(e => Path.Exists(Path.Combine(found.Path, Path.GetFileName(found.Path) + e))))
            .Select(found => extensions.Contains(Path.GetExtension(found.Path)) ? found.Name : Path.GetFileName(found.Path));
}
