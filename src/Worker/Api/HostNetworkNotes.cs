using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Api;

/// <summary>Settings of a network that the kernel does not keep.</summary>
internal sealed record HostNetworkNote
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
internal sealed class HostNetworkNotes(string path, SetAside unreadable)
{
    private readonly Lock guard = new();
    private Dictionary<string, HostNetworkNote> notes = Read(path, unreadable);

    internal HostNetworkNote? Of(string id)
    {
        lock (guard)
            return notes.GetValueOrDefault(id);
    }

    internal IReadOnlyDictionary<string, HostNetworkNote> All
    {
        get
        {
            lock (guard)
                return notes;
        }
    }

    internal void Set(string id, HostNetworkNote note)
    {
        lock (guard)
            Save(new Dictionary<string, HostNetworkNote>(notes, StringComparer.Ordinal) { [id] = note });
    }

    internal void Remove(string id)
    {
        lock (guard)
            Save(notes.Where(n => n.Key != id).ToDictionary(StringComparer.Ordinal));
    }

    private static Dictionary<string, HostNetworkNote> Read(string path, SetAside unreadable)
    {
        if (!File.Exists(path))
            return [];
        try
        {
            var read = JsonSerializer.Deserialize(File.ReadAllBytes(path), HostNetworkNotesJson.Default.DictionaryStringHostNetworkNote)
                ?? [];
            return read.Where(n => n.Value is not null).ToDictionary(StringComparer.Ordinal);
        }
        catch (Exception damage) when (!LoopWork.EndsProcess(damage))
        {
            unreadable.Take(path, "the networks' labels and options", damage.Message);
            return [];
        }
    }

    private void Save(Dictionary<string, HostNetworkNote> notes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        WholeFile.ReplaceUnsynced(
            path, JsonSerializer.SerializeToUtf8Bytes(notes, HostNetworkNotesJson.Default.DictionaryStringHostNetworkNote));
        this.notes = notes;
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Dictionary<string, HostNetworkNote>))]
internal sealed partial class HostNetworkNotesJson : JsonSerializerContext;
