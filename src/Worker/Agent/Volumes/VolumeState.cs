using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Worker.Agent.Backups;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>The facts about one owned volume that a node must not forget in a power cut, and that outlast the volume's data.</summary>
internal sealed record VolumeState
{
    /// <summary>The newest record, without its secrets. The node acts on it while it has no leader.</summary>
    public VolumeRole? Role { get; init; }

    /// <summary>The last epoch that was active on this node. If its data is missing, it has vanished.</summary>
    public ulong ActiveEpoch { get; init; }

    /// <summary>The last epoch whose data an operator has removed here.</summary>
    public ulong RemovedEpoch { get; init; }

    /// <summary>The epoch after which this node went from primary to standby, until its next copy (<see cref="CopySeed"/>).</summary>
    public ulong SwappedEpoch { get; init; }

    /// <summary>The last move whose final copy has arrived. That copy never changes again: the leader may already rely on it.</summary>
    public CompletedMove? Completed { get; init; }

    public CompletedDownload? Download { get; init; }

    /// <summary>No copy has had a higher sequence number.</summary>
    public ulong MaxSequence { get; init; }

    /// <summary>The same for the copies that 0.11.0 has sent, which <see cref="VolumeOwner.Sent"/> lacks. Null: all so far.</summary>
    public ulong? MaxUnrecordedSequence { get; init; }

    /// <summary>The received copy's last copy is from a primary that copies a group at one instant, as that of 0.11.0 does not.</summary>
    [JsonPropertyName("HasGroupInstant")] public bool HasGroupSnapshot { get; init; }

    /// <summary>The time from which the next full read of the received copy is counted.</summary>
    public DateTimeOffset? ScrubbedAt { get; init; }

    /// <summary>The shim may have a lease for the volume.</summary>
    public bool IsLeased { get; init; }

    /// <summary>The longest lease that this node has granted as a standby. It waits that long after its own restart.</summary>
    public TimeSpan MaxGrant { get; init; }

    /// <summary>See <see cref="StandbyStops"/>.</summary>
    public IReadOnlyList<NodeId> StoppedNodes { get; init => field = value ?? []; } = [];

    /// <summary>The ancestors of the data that the received copy receives.</summary>
    public IReadOnlyList<VolumeAncestor> Ancestors { get; init => field = value ?? []; } = [];
}

/// <summary>A move of an epoch, and the size of its final copy.</summary>
internal sealed record CompletedMove(ulong Epoch, ulong Number, long TotalBytes);

/// <summary>
/// Keeps a <see cref="VolumeState"/> in <c>DATA-ROOT/agent/volumes/NAME</c>: beside the records of tasks, not on the disk of the volumes,
/// whose loss it has to show. Thread-safe.
/// </summary>
internal sealed class VolumeStateFile(string root, string name, RecordReserve? reserve = null)
{
    /// <summary>Ends the name of the spare file. No volume's name has it.</summary>
    private const string Suffix = "~";

    private readonly Lock guard = new();
    private readonly string path = Path.Combine(root, name);
    private volatile VolumeState current = new();

    internal VolumeState Current => current;

    /// <summary>The paths of all files.</summary>
    internal static IReadOnlyList<string> List(string root) =>
        Directory.Exists(root) ? [.. Directory.GetFiles(root).Where(file => !file.EndsWith(Suffix, StringComparison.Ordinal))] : [];

    /// <exception cref="JsonException">The file is damaged.</exception>
    internal void Load() => current = VolumeAgentJson.Read<VolumeState>(File.ReadAllBytes(path));

    /// <summary>Returns when the change is durable. Nobody sees it before.</summary>
    internal void Update(Func<VolumeState, VolumeState> change)
    {
        lock (guard)
        {
            var next = change(current);
            if (next == current)
                return;
            using var loan = reserve?.Lend();
            if (!Directory.Exists(root))
            {
                Directory.CreateDirectory(root);
                FileOps.SyncDirectory(Path.GetDirectoryName(root)!);
            }

            RecordFile.Replace(path, path + Suffix, VolumeAgentJson.Write(next));
            current = next;
        }
    }

    internal void Delete()
    {
        lock (guard)
        {
            if (Directory.Exists(root))
                Array.ForEach([path + Suffix, path], File.Delete);
            current = new();
        }
    }
}

/// <summary>The JSON of the volume agent's files, and of its messages to other nodes.</summary>
[JsonTypes(typeof(VolumeState), typeof(VolumePeerRequest), typeof(VolumePeerReply))]
internal static partial class VolumeAgentJson
{
    internal static byte[] Write<T>(T value) => Type<T>().Write(value);

    internal static T Read<T>(ReadOnlySpan<byte> utf8) => Type<T>().Read(utf8) ?? throw new JsonException("it is null");

    private static JsonType<T> Type<T>() => new(ModelJson.Context, FindContract(ModelJson.Context, typeof(T))!);

    private static partial JsonContract? FindContract(JsonContext context, Type type);
}
