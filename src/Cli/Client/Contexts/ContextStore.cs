using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client.Contexts;

/// <summary>
/// Docker's contexts, in docker's files: <c>contexts/meta/ID/meta.json</c> and <c>contexts/tls/ID/docker/*.pem</c>. The ID is the name's
/// SHA-256.
/// </summary>
/// <param name="folder">The user's folder for docker's settings.</param>
internal sealed class ContextStore(string folder)
{
    internal const string Endpoint = "docker";

    /// <summary>A login's token lies beside its certificate, as the file of an endpoint that docker does not read.</summary>
    private const string TokenEndpoint = "orch", TokenFile = "token";

    private string Meta => Path.Combine(folder, "contexts", "meta");

    internal string MetaFolder(string name) => Path.Combine(Meta, Id(name));

    internal string TlsFolder(string name) => Path.Combine(folder, "contexts", "tls", Id(name));

    /// <summary>All contexts by name. The default context has no files.</summary>
    /// <exception cref="InvalidDataException">A file is not valid JSON.</exception>
    internal IReadOnlyList<EngineContext> List() => !Directory.Exists(Meta) ? []
        : [.. Directory.EnumerateFiles(Meta, "meta.json", SearchOption.AllDirectories).Select(Read)
            .OrderBy(c => c.Name, StringComparer.Ordinal)];

    /// <summary>Null if there is no such context.</summary>
    /// <exception cref="InvalidDataException">Its file is not valid JSON.</exception>
    internal EngineContext? Find(string name) =>
        Path.Combine(MetaFolder(name), "meta.json") is var path && File.Exists(path) ? Read(path) : null;

    internal void Save(EngineContext context)
    {
        var path = Path.Combine(Directory.CreateDirectory(MetaFolder(context.Name)).FullName, "meta.json");
        AtomicFile.Replace(path, Encoding.UTF8.GetBytes(context.Json.ToJsonString()), suffix: $".{Environment.ProcessId}.new");
    }

    /// <summary>The names of the TLS files of each endpoint.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>> TlsFiles(string name) => !Directory.Exists(TlsFolder(name))
        ? new Dictionary<string, IReadOnlyList<string>>()
        : Directory.GetDirectories(TlsFolder(name)).ToDictionary(
            e => Path.GetFileName(e),
            e => (IReadOnlyList<string>)[.. Directory.GetFiles(e).Select(f => Path.GetFileName(f)!).Order(StringComparer.Ordinal)],
            StringComparer.Ordinal);

    /// <summary>Replaces the TLS files of an endpoint.</summary>
    internal void SaveTls(string name, string endpoint, IReadOnlyDictionary<string, byte[]> files)
    {
        var directory = Path.Combine(TlsFolder(name), endpoint);
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
        if (files.Count == 0)
            return;
        PrivateFiles.CreateDirectory(directory);
        foreach (var (file, content) in files)
        {
            using var written = PrivateFiles.Create(Path.Combine(directory, file), FileMode.Create);
            written.Write(content);
        }
    }

    /// <summary>Null unless <c>orch user login</c> has made the context.</summary>
    internal UserToken? FindToken(string name) =>
        Path.Combine(TlsFolder(name), TokenEndpoint, TokenFile) is var path && File.Exists(path)
            ? UserToken.Parse(InputFile.ReadText(path))
            : null;

    internal void SaveToken(string name, string token) => SaveTls(
        name, TokenEndpoint, new Dictionary<string, byte[]>(StringComparer.Ordinal) { [TokenFile] = Encoding.ASCII.GetBytes(token) });

    internal void Remove(string name)
    {
        foreach (var directory in new[] { MetaFolder(name), TlsFolder(name) }.Where(Directory.Exists))
            Directory.Delete(directory, recursive: true);
    }

    private static string Id(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    private static EngineContext Read(string path)
    {
        try
        {
            return JsonNode.Parse(InputFile.Read(path)) is JsonObject json
                ? new EngineContext(json)
                : throw new JsonException("it must be an object");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is not a valid context: {e.Message}", e);
        }
    }
}
