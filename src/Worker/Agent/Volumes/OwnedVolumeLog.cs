using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Agent.Volumes;

internal static partial class OwnedVolumeLog
{
    [LoggerMessage(40, LogLevel.Information, "Volume {Name} is active on this node in epoch {Epoch}; its origin is {Origin}")]
    public static partial void VolumeActive(this ILogger log, string name, ulong epoch, VolumeOriginKind origin);

    [LoggerMessage(139, LogLevel.Warning, "Killing container {Container}, so that its task starts again: {Reason}")]
    public static partial void KillingContainerOfMount(this ILogger log, string container, string reason);

    [LoggerMessage(41, LogLevel.Information, "A former copy of volume {Name} is kept as volume {KeptAs}")]
    public static partial void CopyKept(this ILogger log, string name, string keptAs);

    [LoggerMessage(42, LogLevel.Information, "Deleted volume {KeptAs}, the source of a move of volume {Name}")]
    public static partial void SourceDeleted(this ILogger log, string name, string keptAs);

    [LoggerMessage(59, LogLevel.Information, "Deleted volume {KeptAs}: the failover of volume {Name} has lost none of its writes")]
    public static partial void EqualCopyDeleted(this ILogger log, string name, string keptAs);

    [LoggerMessage(49, LogLevel.Information, "The copy {Copy} stays, because node {Holder} does not confirm its data: {Reason}")]
    public static partial void CopyUnconfirmed(this ILogger log, string copy, NodeId holder, string reason);

    [LoggerMessage(74, LogLevel.Warning, "The copy {Copy} is kept as diverged, because node {Holder} does not prove its data: {Reason}")]
    public static partial void CopyRefuted(this ILogger log, string copy, NodeId holder, string reason);

    [LoggerMessage(43, LogLevel.Warning, "Killing container {Container}: its volume {Name} is being moved or replaced")]
    public static partial void KillingContainer(this ILogger log, string name, string container);

    [LoggerMessage(44, LogLevel.Information, "Node {Target} has the final copy of volume {Name}: {Bytes} more bytes in {Duration}")]
    public static partial void FinalCopySent(this ILogger log, string name, NodeId target, long bytes, TimeSpan duration);

    [LoggerMessage(70, LogLevel.Information, "Node {Standby} has a last copy of volume {Name} and its group")]
    public static partial void LastCopySent(this ILogger log, string name, NodeId standby);

    [LoggerMessage(71, LogLevel.Warning, "The last copy of volume {Name} and its group to node {Standby} has failed: {Reason}")]
    public static partial void LastCopyFailed(this ILogger log, string name, NodeId standby, string reason);

    [LoggerMessage(72, LogLevel.Warning, "Volume {Name} is copied to node {Standby} without the other volumes of its stack: {Reason}")]
    public static partial void CopySeparated(this ILogger log, string name, NodeId standby, string reason);

    [LoggerMessage(73, LogLevel.Warning, "The backup of volume {Name} no longer waits for that of the database in volume {Database}")]
    public static partial void BackupBeforeDatabase(this ILogger log, string name, string database);

    [LoggerMessage(58, LogLevel.Information, "Writes to volume {Name} are not tracked, so copies read its changed files in full: {Reason}")]
    public static partial void WritesNotTracked(this ILogger log, string name, string reason);

    [LoggerMessage(75, LogLevel.Information, "Volume {Name} is scanned for its first write, because it cannot be watched: {Reason}")]
    public static partial void VolumeNotWatched(this ILogger log, string name, string reason);

    [LoggerMessage(45, LogLevel.Warning, "Volume {Name}: {Work} failed, and will be tried again: {Reason}")]
    public static partial void VolumeJobFailed(this ILogger log, string name, string work, string reason);

    [LoggerMessage(47, LogLevel.Information, "A call of node {Caller} for a volume has ended early: {Reason}")]
    public static partial void VolumeCallEnded(this ILogger log, NodeId caller, string reason);

    [LoggerMessage(48, LogLevel.Warning, "The copy of volume {Name} on node {Node} was damaged, and is repaired: check that node's disk")]
    public static partial void CopyRepaired(this ILogger log, string name, NodeId node);

    [LoggerMessage(46, LogLevel.Warning, "Refused a call of node {Caller} for volume {Name}: {Reason}")]
    public static partial void VolumeCallRefused(this ILogger log, NodeId caller, string name, string reason);
}
