using Microsoft.Extensions.Logging;

namespace Orchestrator.Daemon;

internal static partial class DaemonLog
{
    [LoggerMessage(390, LogLevel.Warning, "The clean-up keeps all images, because no manager has listed those of services: {Reason}")]
    public static partial void ServiceImagesUnknown(this ILogger log, string reason);

    [LoggerMessage(1, LogLevel.Information, "orch {Version} is ready after {Milliseconds:0} ms: API on {Sockets}")]
    public static partial void Ready(this ILogger log, string version, double milliseconds, string sockets);

    [LoggerMessage(2, LogLevel.Information, "Stopping ({Reason}); containers keep running")]
    public static partial void Stopping(this ILogger log, string reason);

    [LoggerMessage(3, LogLevel.Information, "Stopped")]
    public static partial void Stopped(this ILogger log);

    [LoggerMessage(4, LogLevel.Critical, "A part of the daemon has failed; the daemon stops")]
    public static partial void PartFailed(this ILogger log, Exception failure);

    [LoggerMessage(5, LogLevel.Information, "This node {Node} is a manager of cluster {Cluster}")]
    public static partial void Manages(this ILogger log, string node, string cluster);

    [LoggerMessage(6, LogLevel.Information, "This node {Node} left its cluster")]
    public static partial void Left(this ILogger log, string node);

    [LoggerMessage(7, LogLevel.Error, "{What} did not stop cleanly")]
    public static partial void StopFailed(this ILogger log, Exception failure, string what);

    [LoggerMessage(8, LogLevel.Warning, "The service manager could not be notified: {Reason}")]
    public static partial void NoticeFailed(this ILogger log, string reason);

    [LoggerMessage(9, LogLevel.Information, "This node {Node} is a {Role} of cluster {Cluster}, reached at {Address}")]
    public static partial void IsMember(this ILogger log, string node, string role, string cluster, string address);

    [LoggerMessage(10, LogLevel.Warning, "This node's manager is locked: {Reason}")]
    public static partial void ManagerLocked(this ILogger log, string reason);

    [LoggerMessage(45, LogLevel.Error, "This node's manager rests, and starts again by itself: {Reason}")]
    public static partial void ManagerSuspended(this ILogger log, string reason);

    [LoggerMessage(145, LogLevel.Error, "This node's manager does not start, and the daemon goes on as a worker: {Reason}")]
    public static partial void JournalDamaged(this ILogger log, string reason);

    [LoggerMessage(11, LogLevel.Warning,
        "The managers could not be informed that this node leaves: {Reason}. Remove the node on a manager with \"orch node rm --force\"")]
    public static partial void LeaveNotReported(this ILogger log, string reason);

    [LoggerMessage(12, LogLevel.Information, "This node {Node} becomes a {Role}")]
    public static partial void RoleChanges(this ILogger log, string node, string role);

    [LoggerMessage(13, LogLevel.Warning, "Cluster {Cluster} has begun again with this manager {Node} as its only one")]
    public static partial void NewClusterForced(this ILogger log, string node, string cluster);

    [LoggerMessage(
        14, LogLevel.Warning, "This manager {Node} has no journal: it starts an empty one, and joins the Raft group as a new member")]
    public static partial void RejoinsWithEmptyJournal(this ILogger log, string node);

    [LoggerMessage(15, LogLevel.Warning, "Refused a client at {Endpoint}: {Reason}")]
    public static partial void ApiClientRefused(this ILogger log, string endpoint, string reason);

    [LoggerMessage(16, LogLevel.Information, "The Engine API over TCP now uses the changed certificates: the server's expires at {Ends:u}")]
    public static partial void ApiCertificatesRead(this ILogger log, DateTime ends);

    [LoggerMessage(17, LogLevel.Warning, "The certificate files of the Engine API over TCP have changed but cannot be used, so the former certificates stay in use: {Reason}")]
    public static partial void ApiCertificatesKept(this ILogger log, string reason);

    [LoggerMessage(
        18, LogLevel.Warning, "This node is no longer a manager, but its journal could not be removed from the database server: {Reason}")]
    public static partial void JournalNotRemoved(this ILogger log, string reason);

    [LoggerMessage(20, LogLevel.Information, "Renewed this node's certificate: {Role}, valid until {Ends}")]
    public static partial void Renewed(this ILogger log, Shared.Model.NodeRole role, DateTimeOffset ends);

    [LoggerMessage(21, LogLevel.Warning, "This node's certificate could not be renewed or confirmed: {Reason}. Trying again in {Seconds} s. The certificate expires at {Ends}")]
    public static partial void RenewalFailed(this ILogger log, string reason, double seconds, DateTimeOffset ends);

    [LoggerMessage(22, LogLevel.Warning, "Refused {Method} {Path} from another node at {Address}: {Reason}")]
    public static partial void ApiForwardingRefused(this ILogger log, string method, string path, string address, string reason);

    [LoggerMessage(23, LogLevel.Warning, "The connection of {Method} {Path} to {What} on node {Node} broke: {Reason}")]
    public static partial void ApiForwardingConnectionBroke(
        this ILogger log, string method, string path, string what, string node, string reason);

    [LoggerMessage(24, LogLevel.Error, "This node's membership in its swarm cannot be read, and the daemon runs without it: {Reason}")]
    public static partial void MembershipDamaged(this ILogger log, string reason);

    [LoggerMessage(41, LogLevel.Information, "Read the settings again. Changed: {Keys}")]
    public static partial void Reloaded(this ILogger log, string keys);

    [LoggerMessage(42, LogLevel.Warning, "These settings have changed, but keep their former values until the daemon is restarted: {Keys}")]
    public static partial void NeedsRestart(this ILogger log, string keys);

    [LoggerMessage(43, LogLevel.Error, "The changed settings are not valid, so the former ones stay in force: {Problems}")]
    public static partial void NotReloaded(this ILogger log, string problems);

    [LoggerMessage(60, LogLevel.Information, "/var/run/docker.sock does not lead to this daemon: {Reason}")]
    public static partial void DockerSocketNotLinked(this ILogger log, string reason);

    [LoggerMessage(44, LogLevel.Warning, "{Warning}")]
    public static partial void SettingWithoutEffect(this ILogger log, string warning);

    [LoggerMessage(40, LogLevel.Warning, "The daemon does not answer itself, so the service manager's watchdog gets no notice: {Reason}")]
    public static partial void NotAlive(this ILogger log, string reason);

    [LoggerMessage(28, LogLevel.Information, "The collector at {Endpoint} takes the metrics, every {Seconds} s")]
    public static partial void MetricsTaken(this ILogger log, string endpoint, double seconds);

    [LoggerMessage(29, LogLevel.Warning, "The collector at {Endpoint} did not take the metrics: {Reason}")]
    public static partial void MetricsNotTaken(this ILogger log, string endpoint, string? reason);

    [LoggerMessage(
        30, LogLevel.Warning, "The collector at {Endpoint} did not take the metrics, {Times} times since the last such line: {Reason}")]
    public static partial void MetricsNotTakenAgain(this ILogger log, string endpoint, int times, string? reason);

    [LoggerMessage(26, LogLevel.Information, "Backed up the swarm to {Path} ({Bytes} bytes)")]
    public static partial void BackedUp(this ILogger log, string path, int bytes);

    [LoggerMessage(27, LogLevel.Error, "The swarm could not be backed up to {Folder}, and it is tried again every minute: {Reason}")]
    public static partial void BackupFailed(this ILogger log, string folder, string reason);

    [LoggerMessage(70, LogLevel.Information, "Shutting the node down: {Step}")]
    public static partial void ShuttingDown(this ILogger log, string step);

    [LoggerMessage(71, LogLevel.Warning, "Waiting for {Point}, which the data root needs: mount it, or remove it from /etc/fstab")]
    public static partial void WaitsForMount(this ILogger log, string point);

    [LoggerMessage(76, LogLevel.Error, "A disk has failed: {Fault}")]
    public static partial void DiskFailed(this ILogger log, string fault);

    [LoggerMessage(77, LogLevel.Information, "The disk of {Folder} takes writes again")]
    public static partial void DiskWorks(this ILogger log, string folder);

    [LoggerMessage(72, LogLevel.Critical, "The data root {Root} was replaced, as by a mount. Exiting at once")]
    public static partial void DataRootReplaced(this ILogger log, string root);

    [LoggerMessage(120, LogLevel.Warning, "This worker has taken over from the manager {Manager}, with the state of {CopiedAt:u}")]
    public static partial void TookOver(this ILogger log, string manager, DateTimeOffset copiedAt);

    [LoggerMessage(121, LogLevel.Error, "The node at {Address} has taken over from this manager, which stops its tasks")]
    public static partial void WasReplaced(this ILogger log, string address);

    [LoggerMessage(95, LogLevel.Error,
        "This host is a clone of node {Node}, and takes no part in the swarm: run \"orch swarm leave --force\", and join it as a new node")]
    public static partial void IsClone(this ILogger log, string node);
}
