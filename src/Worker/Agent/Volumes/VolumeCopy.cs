using Orchestrator.Shared.Model;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Volumes;

/// <summary>One volume's part in a <see cref="GroupCopy"/>.</summary>
internal sealed class VolumeCopy(ActiveVolume volume, NodeId node, CopyKind kind, long bytesPerSecond, Action<CopyProgress>? progress)
{
    private readonly VolumeServices services = volume.Context.Services;
    private ulong sequence;

    internal ActiveVolume Volume => volume;

    internal string Name => volume.Context.Name;

    internal CopyResult? Result { get; private set; }

    /// <summary>The connection comes first, so a lost node costs no freeze.</summary>
    internal async Task SendAsync(GroupCopy group, CancellationToken stop)
    {
        var record = volume.Role.Record;
        await using var stream = await volume.ConnectAsync(node, kind, group.Commit, stop);
        sequence = volume.History.NextSequence();
        if (kind != CopyKind.Snapshot)
            await RecordAsync(group.BeganAt);
        var request = new CopyRequest(record.Id, record.Epoch, sequence, kind, bytesPerSecond)
        {
            IsBeforeMove = kind != CopyKind.Final && record.Move?.Target == node, Freeze = group.Freeze.For(Name),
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
