using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Settings of a network that the kernel does not keep.</summary>
internal sealed record HostNetworkMetadata
{
    public DateTimeOffset Created { get; init; }
    public bool Attachable { get; init; }
    public Dictionary<string, string> Labels { get => field ?? []; init; } = [];
    public Dictionary<string, string> Options { get => field ?? []; init; } = [];

    /// <summary>
    /// The request's addresses: the names of auxiliary addresses, and options of the address management, have no effect but are shown.
    /// </summary>
    public Ipam? Ipam { get; init; }

    /// <summary>The configuration-only network that this one was made from.</summary>
    public string? ConfigFrom { get; init; }

    /// <summary>The request for a configuration-only network, which exists only as this metadata.</summary>
    public NetworkCreateRequest? Template { get; init; }
}

/// <summary>
/// Stores the metadata of all networks in one file, which each change replaces. Networks work without metadata, also when the file is
/// damaged.
/// </summary>
internal sealed class HostNetworkMetadataStore(string path, CorruptRecordStore unreadable)
{
    private readonly Lock guard = new();
    private Dictionary<string, HostNetworkMetadata> entries = Read(path, unreadable);

    /// <summary>Reads the file of a data root. Only one instance may change it.</summary>
    internal static HostNetworkMetadataStore Open(string dataRoot, CorruptRecordStore unreadable) =>
        new(Path.Combine(dataRoot, "network", "notes.json"), unreadable);

    /// <summary>The request of the configuration-only network with this name.</summary>
    internal NetworkCreateRequest? FindTemplate(string name) => All.Values.FirstOrDefault(one => one.Template?.Name == name)?.Template;

    internal HostNetworkMetadata? Find(string id)
    {
        lock (guard)
            return entries.GetValueOrDefault(id);
    }

    internal IReadOnlyDictionary<string, HostNetworkMetadata> All
    {
        get
        {
            lock (guard)
                return entries;
        }
    }

    internal void Set(string id, HostNetworkMetadata metadata)
    {
        lock (guard)
            Save(new Dictionary<string, HostNetworkMetadata>(entries, StringComparer.Ordinal) { [id] = metadata });
    }

    internal void Remove(string id)
    {
        lock (guard)
            Save(entries.Where(n => n.Key != id).ToDictionary(StringComparer.Ordinal));
    }

    private static Dictionary<string, HostNetworkMetadata> Read(string path, CorruptRecordStore unreadable)
    {
        if (!File.Exists(path))
            return [];
        try
        {
            var read =
                HostNetworkMetadataJson.DictionaryStringHostNetworkMetadata.Read(File.ReadAllBytes(path))
                    ?? [];
            return read.Where(n => n.Value is not null).ToDictionary(StringComparer.Ordinal);
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            unreadable.Move(path, "the networks' labels and options", damage.Message);
            return [];
        }
    }

    private void Save(Dictionary<string, HostNetworkMetadata> entries)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFile.ReplaceUnsynced(
            path, HostNetworkMetadataJson.DictionaryStringHostNetworkMetadata.Write(entries));
        this.entries = entries;
    }
}

[JsonTypes(typeof(Dictionary<string, HostNetworkMetadata>))]
internal static partial class HostNetworkMetadataJson;
