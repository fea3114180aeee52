using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Disks;
using Orchestrator.Daemon.Membership;
using Orchestrator.Linux;
using Orchestrator.Manager;
using Orchestrator.Manager.Api;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Daemon.Conditions;

/// <summary>Raises and clears the conditions that no event announces, by polling the disks and the state of the daemon's parts.</summary>
internal sealed class ConditionMonitor(
    NodeConditions conditions, NodeMembership membership, VolumeAgent ownedVolumes, WorkFailures failures, string dataRoot)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private readonly Lock guard = new();
    private int regressions;

    /// <summary>The CPU has a loop of its own, because a check of a hung disk blocks.</summary>
    internal Task RunAsync(TimeProvider time, ILogger log, CancellationToken stop) => Task.WhenAll(
        new LoopWork("CPU", time, log).UntilDoneAsync(
            "checking the CPU",
            () => new CpuMonitor(new CpuWaitReader(CgroupLayout.Discover(), "/proc").Read, conditions, time).RunAsync(stop), stop),
        PollAsync(time, log, stop));

    /// <summary>The warnings of <c>info</c>: this node's conditions and, on a manager, those of the other nodes.</summary>
    internal IReadOnlyList<string> Warnings(ApiRequest request)
    {
        CheckParts();
        var self = membership.Node?.Identity.Current.NodeId;
        var others = membership.Manager is { } manager ? NodeLookup.WithConditions(manager.Cluster.Current).Where(n => n.Id != self) : [];
        return
        [
            .. conditions.Current.Select(c => $"WARNING: {(request.IsRedacted ? Confidential.Redact(c) : c).Message}")
                .Union(membership.Warnings(), StringComparer.Ordinal),
            .. NodeHealth.Warnings(NodeHealth.FromNodes(request.IsRedacted ? others.Select(Confidential.Redact) : others)),
        ];
    }

    private async Task PollAsync(TimeProvider time, ILogger log, CancellationToken stop)
    {
        var work = new LoopWork("conditions", time, log);
        while (true)
        {
            work.Try("checking the daemon's parts", CheckParts);
            work.Try("checking the disks", CheckDisks);
            work.Try("checking for unreadable records", CheckRecords);
            work.Try("checking for a return to a snapshot", () => CheckRegressions(time.GetUtcNow()));
            await Task.Delay(PollInterval, time, stop);
        }
    }

    private void CheckParts()
    {
        lock (guard)
        {
            var member = membership.Node is { Ready: true } ready ? ready : null;
            conditions.SetAll(
                ConditionTypes.ManagerDegraded,
                member?.Manager.UnavailableReason is { } reason ? [("", reason)] : member?.Manager.Host?.Problems() ?? []);
            conditions.SetAll(ConditionTypes.NotificationFailing, member?.Manager.Host?.FailingReceivers ?? []);
            conditions.Set(ConditionTypes.CertificateStale, "node", member?.RenewalProblem);
            conditions.Set(ConditionTypes.CertificateTimeInvalid, "", member?.CertificateTimeProblem);
            conditions.Set(
                ConditionTypes.RegistryDown, "",
                member?.Registry.Problem is { } closed ? $"the cluster's registry cannot be used at this node: {closed}" : null);
            conditions.Set(
                ConditionTypes.BackupFailing, "",
                membership.Backups?.Invoke().Problem is { Length: > 0 } problem ? $"the swarm could not be backed up: {problem}" : null);

            // A cluster of one node has no tunnels.
            conditions.Set(
                ConditionTypes.AddressNotLocal, "",
                member?.Manager.Host?.Cluster.Current.Nodes.Count == 1 ? null : member?.AddressProblem);
            OutageConditions.Check(conditions, ownedVolumes, member);
            conditions.SetAll(ConditionTypes.RepeatedFailure, failures.ListRepeated());
            conditions.SetAll(ConditionTypes.RecoveryIncomplete, failures.ListUnrecovered());
        }
    }

    private void CheckDisks()
    {
        CheckDisk("the data root", dataRoot, FileSystemUsage.Read(dataRoot));

        // The folders of the volumes and of the journal may be mounts, or links to disks of their own.
        var volumes = Path.Combine(dataRoot, "volumes");
        var fault = FindOwnDisk(volumes) is { } disk ? FindFull($"the volumes in {volumes}", volumes, disk) : null;
        conditions.Set(ConditionTypes.DiskFull, volumes, fault);
        var journal = ManagerHost.JournalDirectory(dataRoot);
        if (FindOwnDisk(journal) is { } own)
        {
            CheckDisk("the journal", journal, own);
            return;
        }

        conditions.Set(ConditionTypes.DiskPressure, journal, null);
        conditions.Set(ConditionTypes.DiskFull, journal, null);
    }

    private void CheckDisk(string what, string path, FileSystemUsage usage)
    {
        var before = conditions.Current.FirstOrDefault(c => c.Type == ConditionTypes.DiskPressure && c.Subject == path)?.Message;
        conditions.Set(
            ConditionTypes.DiskPressure, path,
            DiskPressurePlan.Evaluate($"{what} {path}", (usage.Bytes, usage.AvailableBytes), (usage.Inodes, usage.AvailableInodes), before));
        conditions.Set(ConditionTypes.DiskFull, path, FindFull($"{what} {path}", path, usage));
    }

    private FileSystemUsage? FindOwnDisk(string folder) => DataDisks.IsApart(folder, dataRoot) ? FileSystemUsage.Read(folder) : null;

    private string? FindFull(string location, string path, FileSystemUsage usage) => DiskPressurePlan.FindFull(
        location, (usage.Bytes, usage.AvailableBytes), (usage.Inodes, usage.AvailableInodes),
        wasFull: conditions.Current.Any(c => c.Type == ConditionTypes.DiskFull && c.Subject == path));

    private void CheckRegressions(DateTimeOffset now)
    {
        var count = membership.Node?.Manager.Host?.Regressions ?? 0;
        if (count > regressions)
            WentBackNotice.Raise(conditions);
        regressions = count;
        WentBackNotice.Expire(conditions, now);
    }

    private void CheckRecords()
    {
        var folder = CorruptRecordStore.FolderOf(dataRoot);
        conditions.Set(
            ConditionTypes.RecordsUnreadable, "",
            Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()
                ? $"the daemon runs without the records in {folder}, which it could not read: repair them and put them back, or delete them"
                : null);
    }
}
