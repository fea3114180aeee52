using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft.Core;

namespace Orchestrator.Manager.Raft.Node;

internal static partial class NodeLog
{
    [LoggerMessage(1, LogLevel.Information, "Manager {Self} starts from snapshot {Snapshot} and entries through {Last}, term {Term}")]
    public static partial void Starts(this ILogger log, PeerId self, ulong snapshot, ulong last, ulong term);

    [LoggerMessage(2, LogLevel.Information, "Manager {Leader} leads in term {Term}")]
    public static partial void Leads(this ILogger log, PeerId leader, ulong term);

    [LoggerMessage(3, LogLevel.Warning, "No leader is known in term {Term}")]
    public static partial void NoLeader(this ILogger log, ulong term);

    [LoggerMessage(4, LogLevel.Information, "Took a snapshot at entry {Index}: {Bytes} bytes; the log now begins after entry {Through}")]
    public static partial void SnapshotTaken(this ILogger log, ulong index, long bytes, ulong through);

    [LoggerMessage(5, LogLevel.Information, "Replaced the state by the leader's snapshot at entry {Index}")]
    public static partial void SnapshotInstalled(this ILogger log, ulong index);

    [LoggerMessage(6, LogLevel.Warning, "Manager {Self} was made the only member of its cluster: from entry {Index} on it decides alone")]
    public static partial void ForcesNewCluster(this ILogger log, PeerId self, ulong index);

    [LoggerMessage(7, LogLevel.Warning,
        "Dropped entry {Index} and {Later} later ones, which were never committed: with {Bytes} bytes it cannot be sent to other managers")]
    public static partial void DropsOversized(this ILogger log, ulong index, int bytes, int later);

    [LoggerMessage(8, LogLevel.Warning,
        "Manager {Self} has gone back in time: its log ends at entry {Last}, and lacks entries that it has acknowledged. It catches up")]
    public static partial void HasForgotten(this ILogger log, PeerId self, ulong last);
}
