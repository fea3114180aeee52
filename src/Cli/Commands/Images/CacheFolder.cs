using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>A build cache under a tag in a folder with the OCI image layout. buildx reads and writes the same folders.</summary>
internal sealed record CacheFolder(string Root, string Tag)
{
    private const string TagKey = "org.opencontainers.image.ref.name";
    private const string Blobs = "blobs/sha256/";
    private static readonly string partial = $".partial-{Environment.ProcessId}";

    /// <summary>Writing also deletes the blobs that no tag needs any longer (<c>reset=true</c>).</summary>
    internal bool Resets { get; init; }

    private string Index => Path.Combine(Root, "index.json");

    /// <summary>The digest of the tag's manifest; null: the folder does not have the tag.</summary>
    internal string? Find() => Descriptors(Index).Find(HasTag)?["digest"]?.ToString();

    /// <summary>Waits until no other build writes here, which could lose this tag or delete its new blobs.</summary>
    internal Task<FileStream> LockAsync(TimeProvider time, CancellationToken stop)
    {
        Directory.CreateDirectory(Path.Combine(Root, Blobs));
        return FileLock.WaitAsync(Path.Combine(Root, "orch.lock"), TimeSpan.FromMinutes(10), time, stop);
    }

    /// <summary>Stores the cache of a saved image. The index is replaced last, so a broken transfer leaves the former cache.</summary>
    internal void Add(Stream archive, CancellationToken stop)
    {
        var tar = new TarScanner(archive);
        JsonNode? added = null;
        while (tar.Next() is { } entry)
        {
            stop.ThrowIfCancellationRequested();
            if (entry.Name == "index.json")
                added = JsonNode.Parse(tar.Content)?["manifests"]?[0];
            else if (entry.Name == "oci-layout" || entry.Name == Blobs + Path.GetFileName(entry.Name))
                Store(tar.Content, Path.Combine(Root, entry.Name));
        }

        if (added is not JsonObject manifest)
            throw new IOException("the daemon's archive has no index");
        manifest["annotations"] = new JsonObject { [TagKey] = Tag };
        var all = new JsonArray([.. Descriptors(Index).Where(d => !HasTag(d)).Append(manifest).Select(d => d.DeepClone())]);
        AtomicFile.Replace(Index, Encoding.UTF8.GetBytes($$"""{"schemaVersion":2,"manifests":{{all.ToJsonString()}}}"""), suffix: partial);
        if (Resets)
            DeleteUnused();
    }

    /// <summary>Replaces a file that exists, too: it may be damaged.</summary>
    private static void Store(Stream content, string path)
    {
        try
        {
            using (var file = new FileStream(path + partial, FileMode.Create, FileAccess.Write, FileShare.Read))
                content.CopyTo(file);
            File.Move(path + partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(path + partial);
        }
    }

    /// <summary>
    /// The descriptors in an index or a manifest. A missing or damaged file has no descriptors, and a build writes the cache again.
    /// </summary>
    private static List<JsonObject> Descriptors(string path)
    {
        try
        {
            return File.Exists(path) && JsonNode.Parse(InputFile.Read(path)) is JsonObject document
                ? [.. ((document["manifests"] ?? document["layers"]) as JsonArray ?? []).Append(document["config"]).OfType<JsonObject>()]
                : [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private bool HasTag(JsonObject descriptor) => (descriptor["annotations"] as JsonObject)?[TagKey]?.ToString() == Tag;

    private void DeleteUnused()
    {
        var unused = Directory.GetFiles(Path.Combine(Root, Blobs))
            .ToDictionary(f => $"sha256:{Path.GetFileName(f)}", StringComparer.Ordinal);
        for (var left = new Stack<string>([Index]); left.TryPop(out var document);)
        {
            foreach (var named in Descriptors(document))
            {
                if (unused.Remove($"{named["digest"]}", out var path)
                    && $"{named["mediaType"]}".EndsWith("+json", StringComparison.Ordinal))
                    left.Push(path);
            }
        }

        foreach (var path in unused.Values)
            File.Delete(path);
    }
}
