using System.Text.Json;
using Orchestrator.Daemon.Identity;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Takeover;

/// <summary>A node's part in takeovers.</summary>
public sealed record TakeoverRecord
{
    /// <summary>The workers that may have a copy of this manager's state. Each is stored before it gets its first copy.</summary>
    public IReadOnlyList<ManagerPeer> Successors { get; init => field = value ?? []; } = [];

    /// <summary>The successor that has taken over. This manager does not start again.</summary>
    public ManagerPeer? ReplacedBy { get; init; }

    /// <summary>The manager from which this node has taken over, with its member number.</summary>
    public ManagerPeer? Predecessor { get; init; }
}

/// <summary>The files of takeovers. They lie beside the node's identity, so they end with its membership.</summary>
internal sealed class TakeoverFiles(NodeIdentityFile identity)
{
    internal string RecordPath => Path.Combine(identity.Directory, "takeover.json");

    internal bool HasCopy => File.Exists(CopyPath);

    private string CopyPath => Path.Combine(identity.Directory, "state-copy.json");

    /// <exception cref="DaemonException">The file is damaged.</exception>
    internal TakeoverRecord ReadRecord() => Read(RecordPath, bytes => TakeoverJson.TakeoverRecord.Read(bytes)) ?? new();

    /// <exception cref="DaemonException">The file is damaged.</exception>
    internal StateCopy? ReadCopy() => Read(CopyPath, bytes => ModelJson.Read<StateCopy>(bytes));

    internal void WriteRecord(TakeoverRecord record) => Write(RecordPath, TakeoverJson.TakeoverRecord.Write(record));

    /// <param name="copy">Null deletes the copy.</param>
    internal void WriteCopy(StateCopy? copy)
    {
        if (copy is null)
            File.Delete(CopyPath);
        else
            Write(CopyPath, ModelJson.Write(copy));
    }

    private static T? Read<T>(string path, Func<byte[], T?> parse) where T : class
    {
        try
        {
            return File.Exists(path) ? parse(File.ReadAllBytes(path)) : null;
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new DaemonException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private void Write(string path, byte[] content)
    {
        AtomicFile.Replace(path, content, AtomicFile.OwnerOnly);
        FileOps.SyncDirectory(identity.Directory);
    }
}

[JsonTypes(typeof(TakeoverRecord), Options = JsonOptions.Indent)]
internal static partial class TakeoverJson;
