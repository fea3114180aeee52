using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The steps of a <see cref="VolumeCopy"/> at which the copies of a stack wait for each other.</summary>
internal enum CopyStage
{
    Joined,
    Connected,

    /// <summary>The passes before the freeze have ended.</summary>
    CaughtUp,

    AtFreeze,

    /// <summary>The node lacks only the end of the last pass.</summary>
    Sent,

    Committed,
}

/// <summary>One volume's part in a <see cref="GroupCopy"/>.</summary>
internal sealed class VolumeCopy(ActiveVolume volume, NodeId node, CopyKind kind, long bytesPerSecond, Action<CopyProgress>? progress)
{
    private readonly VolumeServices services = volume.Context.Services;
    private ulong sequence;
    private volatile CopyStage stage;

    internal ActiveVolume Volume => volume;

    internal string Name => volume.Context.Name;

    internal CopyResult? Result { get; private set; }

    internal CopyStage Stage { get => stage; set => stage = value; }

    /// <summary>The node's last copy, if the volume has not changed since and joins only for its stack.</summary>
    internal GroupCopy? Unchanged { get; set; }

    /// <summary>The connection comes first, so a lost node costs no freeze.</summary>
    internal async Task SendAsync(GroupCopy group, CancellationToken stop)
    {
        var record = volume.Role.Record;
        await using var stream = await volume.ConnectAsync(node, kind, group.Commit, stop);
        (stage, sequence) = (CopyStage.Connected, volume.History.NextSequence());
        if (kind != CopyKind.Snapshot)
            await RecordAsync(group.BeganAt);
        var request = new CopyRequest(record.Id, record.Epoch, sequence, kind, bytesPerSecond)
        {
            IsBeforeMove = kind != CopyKind.Final && record.Move?.Target == node, Freeze = group.Stack.FreezeFor(group, this),
            AfterPasses = ends => group.Stack.ArriveAsync(group, this, CopyStage.CaughtUp, ends),
            BeforeCommit = ends => group.Stack.BeforeCommitAsync(group, this, ends),
            StoppedAt = kind == CopyKind.Final ? group.BeganAt : null,
        };
        Result = await services.Engine.SendAsync(volume, stream, request, progress, stop);
        if (Result.IsRepaired)
            volume.ReportRepair(node);
    }

    internal Task RecordAsync(DateTimeOffset instant) => volume.History.RecordAsync(node, sequence, instant);

    /// <summary>Tells the node that the data is still that of this copy. False: the node needs another one.</summary>
    internal Task<bool> TryConfirmAsync(DateTimeOffset instant, CancellationToken stop) =>
        volume.TryConfirmAsync(node, new(Result!.Mark.Epoch, Result.Mark.Sequence, instant), stop);

    /// <param name="instant">The last time at which the data is known to have been that of this copy.</param>
    internal void Report(DateTimeOffset instant)
    {
        var mark = Result!.Mark;
        volume.Report(status => status with { SizeBytes = Result.TotalBytes });
        if (kind == CopyKind.Snapshot)
            volume.ReportStandby(node, _ => new() { Node = node, Epoch = mark.Epoch, Sequence = mark.Sequence, SnapshotTime = instant });
    }
}
