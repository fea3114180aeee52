using Orchestrator.Manager.Disks.State;
using Orchestrator.Manager.SharedFolders.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Manager.Disks;

/// <summary>Begins a move to a standby when a task that writes the volumes keeps failing on their full disk.</summary>
internal static class FullDiskPlan
{
    /// <summary>A peak, or the clean-up, ends a full disk sooner.</summary>
    private static readonly TimeSpan Delay = LongWaits.FromSeconds(45);

    /// <summary>If the next disk fills sooner, the cause has moved with the task.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromHours(24);

    /// <summary>After one failure, the task may only be slow to start.</summary>
    private const int MinFailures = 2;

    internal static VolumeDecision Plan(VolumeGroup group, DateTimeOffset now)
    {
        var state = group.State;
        if (group.Volumes[0].PrimaryIfUp(state) is not { } primary || FullDiskRules.FullSince(primary) is not { } fullSince)
            return VolumeDecision.Nothing;
        var isManual = group.Volumes.Any(volume => FailoverPolicy.MaxAge(volume) is null);
        if (isManual)
            return VolumeDecision.Nothing;
        var writers = group.Writers.Wanted.Concat(group.Volumes.SelectMany(volume => SharedFolderRules.ListWriters(state, volume)));
        if (writers.Min(task => FailingSince(state, task, primary)) is not { } failingSince)
            return VolumeDecision.Nothing;
        var allowedAt = group.Volumes.Max(volume => volume.Origin.FullDisk?.At + MinInterval) ?? default;
        var due = Decision.Later(Decision.Later(fullSince, failingSince) + Delay, allowedAt);
        if (due > now)
            return VolumeDecision.WaitFor(VolumeWaits.None, due);
        var choice = new NodeChoice(group);
        if (FullDiskRules.Targets(group).FirstOrDefault(node => choice.CanTake(node.Id)) is not { } target)
            return VolumeDecision.WaitFor(VolumeWaits.Capacity);
        var move = new VolumeMove { Number = 0, Target = target.Id, LeavesFullDisk = true };
        return VolumeDecision.Edit(group.Volumes.Select(volume => VolumeEdits.BeginMove(volume, move)));
    }

    /// <summary>Whether a move goes on. It does not ask for a full disk, because the move itself borrows the node's reserve.</summary>
    internal static bool IsStillNeeded(VolumeGroup group, VolumeMove move) =>
        FullDiskRules.Targets(group).Any(node => node.Id == move.Target)
        && FullDiskRules.ShortSince(group.State.Nodes[group.Volumes[0].Primary]) is not null;

    /// <summary>Null if the task serves, or if its version has never had free space.</summary>
    private static DateTimeOffset? FailingSince(ClusterState state, ServiceTask task, Node primary)
    {
        if (task is not { JobIteration: null, EarlierFailures: { Count: >= MinFailures } failures } || task.IsServing)
            return null;
        var isUntriedVersion = state.Services.GetValueOrDefault(task.ServiceId)?.UpdateStatus?.StartedAt > FullDiskRules.FullSince(primary);
        return isUntriedVersion ? null : failures.Since;
    }
}
