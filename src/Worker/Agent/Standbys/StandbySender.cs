using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Sends each standby an instant at the shortest interval of the group and its stack, or confirms the last one if nothing was written.
/// After a failure, and while its copies are slow, the stack's copies do not wait for the volume.
/// </summary>
internal sealed class StandbySender(ActiveVolume volume)
{
    /// <summary>By default, copies take a fifth of the time at most, and the checks of an idle volume a fiftieth.</summary>
    private const int CopyFactor = 5, CheckFactor = 50;

    private readonly VolumeServices services = volume.Context.Services;

    /// <summary>Also without receivers: the instant of a dropped standby must not be reported when that node is chosen again.</summary>
    internal static string KeyOf(VolumeRole role) =>
        $"{role.Record.Policy.Every} {string.Join(' ', Receivers(role))} / {string.Join(' ', role.Record.Standbys)}";

    /// <summary>Whether a receiver has neither an instant since that time nor an error.</summary>
    internal static bool OwesCopy(VolumeRole role, VolumeStatus status, DateTimeOffset? since) => !Receivers(role).TrueForAll(node =>
        status.Standbys.Any(copy => copy.Node == node && (copy.SnapshotTime >= since || copy.Error is not null)));

    internal async Task RunAsync(CancellationToken stop)
    {
        var role = volume.Role;
        volume.Report(status => status with { Standbys = [.. status.Standbys.Where(s => role.Record.Standbys.Contains(s.Node))] });
        var nodes = Receivers(role);
        nodes.ForEach(node => services.Groups.AddSender(volume.Context.Name, node));
        try
        {
            await Task.WhenAll(nodes.Select(node => SendAsync(node, stop)));
        }
        finally
        {
            nodes.ForEach(node => services.Groups.RemoveSender(volume.Context.Name, node));
        }
    }

    /// <summary>A move sends the instants to its target itself, and its final copy must not wait for others.</summary>
    private static List<NodeId> Receivers(VolumeRole role) =>
        role.Record.Move is { IsFinal: true } ? [] : [.. role.Record.Standbys.Where(node => node != role.Record.Move?.Target)];

    private async Task SendAsync(NodeId node, CancellationToken stop)
    {
        var (name, failures, error, last) = (volume.Context.Name, 0, (string?)null, (GroupCopy?)null);
        while (true)
        {
            var (group, hadStop) = (Group(), HasStop());
            TimeSpan pause;
            try
            {
                // Volumes that have just become one group have different instants.
                var mayBeCurrent = last?.Volumes.SequenceEqual(group, StringComparer.Ordinal) == true
                    && services.Groups.FindCopy(name, node, CopyKind.Snapshot) is not { Stack.Copies.Count: 1 };
                (pause, last) = await UpdateAsync(node, mayBeCurrent ? last : null, hadStop || failures > 0, stop);
                (failures, error) = (0, null);
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                services.Groups.Separate(name, node);
                if (error != e.Message)
                    services.Log.VolumeJobFailed(name, $"the copy to node {node}", error = e.Message);
                volume.ReportStandby(node, standby => standby with { Error = e.Message, Needs = (e as ReplicationException)?.Needs });

                // A standby that was reached may have cost a freeze, and may fail in the same way again, as on a full disk.
                var maxInterval = CopyIntervals.Max(volume.Role.Record);
                pause = ActiveVolume.CopyRetry.Delay(++failures, 0);
                pause = e is ReplicationException && failures > 3 && maxInterval > pause ? maxInterval : pause;
            }

            // A standby that is back from a stop may not take over until it has heard from this node.
            await volume.Context.Changed.RunWhileAsync(
                () => group.SequenceEqual(Group(), StringComparer.Ordinal) && (hadStop || !HasStop()),
                ends => services.Groups.PauseAsync(name, node, CopyKind.Snapshot, pause, ends), stop);
        }

        IReadOnlyList<string> Group() => services.Groups.CopiedWith(name, node, CopyKind.Snapshot);

        bool HasStop() => volume.Role.Record.KnownStops.Contains(new(node, node));
    }

    /// <param name="isAwaited">The standby has to hear from this node now. Otherwise an idle volume is confirmed only now and then.</param>
    /// <returns>The pause until the next update, and the copy that the standby has.</returns>
    private async Task<(TimeSpan Pause, GroupCopy Copy)> UpdateAsync(NodeId node, GroupCopy? last, bool isAwaited, CancellationToken stop)
    {
        var (began, record) = (services.Time.GetTimestamp(), volume.Role.Record);
        var period = CopyIntervals.Choose(record, TimeSpan.MaxValue);
        var confirmEvery = isAwaited || (period == record.Policy.Every && !IsCalled()) ? (TimeSpan?)null : period;
        var unchanged = last is not null && await last.Idle.TryConfirmAsync(confirmEvery, stop) ? last : null;
        if (unchanged is not null)
            services.Groups.Rejoin(record.Name, node);
        if (unchanged is null || IsCalled())
        {
            var (result, copy) = await volume.CopyAsync(node, CopyKind.Snapshot, bytesPerSecond: 0, progress: null, unchanged, stop);
            if (copy != unchanged)
                return (EndCopy(last, copy, result, services.Time.GetElapsedTime(began)), copy);
        }

        // All idle volumes are checked at the same times, so that their reports share a log entry.
        var interval = CopyIntervals.Choose(record, unchanged!.Idle.CheckTime * CheckFactor);
        return (interval - TimeSpan.FromTicks(services.Time.GetUtcNow().UtcTicks % record.Policy.Every.Ticks), unchanged);

        bool IsCalled() => services.Groups.FindCopy(record.Name, node, CopyKind.Snapshot) is not null;
    }

    /// <summary>Returns the pause until the next update.</summary>
    private TimeSpan EndCopy(GroupCopy? former, GroupCopy copy, CopyResult result, TimeSpan duration)
    {
        var (record, groups, node) = (volume.Role.Record, services.Groups, copy.Node);
        var pause = CopyIntervals.Choose(record, duration * CopyFactor) - duration;
        if (!StackCopyPlan.IsSeparate(record, groups.StackOf(record.Name), groups.IsSeparate(record.Name, node), duration, result.Frozen))
        {
            // The stack's copies differ in age until its next one. That comes early only once, because it may fail again.
            if (groups.Rejoin(record.Name, node) && former is { Stack.Copies.Count: > 1 })
                pause = TimeSpan.Zero;
        }
        else if (groups.Separate(record.Name, node) && copy.Stack.Copies.Count > 1)
        {
            services.Log.CopySeparated(record.Name, node, "its freeze is too long for their shorter interval");
        }

        // However short the interval, the containers run for at least as long as they are frozen.
        TimeSpan[] pauses = [pause, result.Frozen, copy.Stack.Frozen];
        return pauses.Max();
    }
}
