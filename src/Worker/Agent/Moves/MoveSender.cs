using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.ProjectFiles;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Moves;

/// <summary>The primary's part of a move: the copies ahead, and the final copy.</summary>
internal sealed class MoveSender(ActiveVolume volume)
{
    /// <summary>The minimum pause between passes after the copy has caught up, while the target still prepares the tasks.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(500);

    private readonly VolumeServices services = volume.Context.Services;

    internal static string? KeyOf(VolumeRole role) => role.Record.Move is { } move
        ? $"{move.Number} {move.Target} {move.IsFinal} {move.BytesPerSecond} {role.Record.Standbys.Contains(move.Target)}"
        : null;

    internal async Task RunAsync(CancellationToken stop)
    {
        if (volume.Role.Record.Move is not { } move)
            return;
        volume.Report(status => status.Move?.Number == move.Number ? status : status with { Move = new() { Number = move.Number } });
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await (move.IsFinal ? SendFinalAsync(move, stop) : SendPreCopyAsync(move, stop));
            }
            catch (ReplicationException failure) when (!move.IsFinal && !stop.IsCancellationRequested && IsForOwnFullDisk(failure))
            {
                // An instant needs space for its changes, and the final copy needs none.
                await ReportCopyAsync(progress => progress with { IsCaughtUp = true }, stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(e))
            {
                if (volume.Observed.Move?.Error != e.Message)
                    services.Log.VolumeJobFailed(volume.Context.Name, $"the copy to node {move.Target}", e.Message);
                Report(progress => progress with { IsCaughtUp = move.IsFinal, Error = e.Message, IsBlocked = false });
            }

            await PauseAsync(move, ActiveVolume.CopyRetry.Delay(attempt, 0), stop);
        }
    }

    /// <summary>A target without room would fail the final copy too, after the writers have stopped.</summary>
    private bool IsForOwnFullDisk(ReplicationException failure) => failure.Needs is null && volume.Sender.HasFullDisk;

    /// <summary>A standby's copy has to stay one instant.</summary>
    private CopyKind KindOf(VolumeMove move) =>
        move.IsFinal ? CopyKind.Final : volume.Role.Record.Standbys.Contains(move.Target) ? CopyKind.Snapshot : CopyKind.PreCopy;

    private Task PauseAsync(VolumeMove move, TimeSpan? duration, CancellationToken stop) =>
        services.Groups.PauseAsync(volume.Context.Name, move.Target, KindOf(move), duration, stop);

    private async Task SendPreCopyAsync(VolumeMove move, CancellationToken stop)
    {
        var kind = KindOf(move);
        var (passes, isCaughtUp) = (new List<CopyPass>(), false);
        while (true)
        {
            var began = services.Time.GetTimestamp();
            var (result, _) = await volume.CopyAsync(
                move.Target, kind, move.BytesPerSecond, passes.Count == 0 ? ShowProgress() : null, unchanged: null, stop);
            var duration = services.Time.GetElapsedTime(began);
            if (!isCaughtUp)
                passes.Add(new(result.SentBytes, duration));
            isCaughtUp = CatchUpPlan.IsCaughtUp(passes);
            await ReportCopyAsync(
                progress => progress with { CopiedBytes = result.TotalBytes, TotalBytes = result.TotalBytes, IsCaughtUp = isCaughtUp },
                stop);
            if (isCaughtUp)
                await PauseAsync(move, duration > IdleInterval ? duration : IdleInterval, stop);
        }
    }

    /// <summary>A container that was started by hand holds the move up.</summary>
    private async Task ReportCopyAsync(Func<MoveProgress, MoveProgress> change, CancellationToken stop)
    {
        var writer = await volume.Context.Containers.DescribeManualWriterAsync(stop);
        Report(progress => change(progress) with { Error = writer, IsBlocked = writer is not null });
    }

    private async Task SendFinalAsync(VolumeMove move, CancellationToken stop)
    {
        var (state, epoch) = (volume.Context.State, volume.Role.Record.Epoch);
        if (state.Current.Completed is not { } completed || completed.Epoch != epoch || completed.Number != move.Number)
        {
            var began = services.Time.GetTimestamp();
            var result = await SendSealedAsync(move, stop);
            completed = new(epoch, move.Number, result.TotalBytes);
            state.Update(before => before with { Completed = completed });
            services.Log.FinalCopySent(volume.Context.Name, move.Target, result.SentBytes, services.Time.GetElapsedTime(began));
        }

        Report(progress => progress with
        {
            CopiedBytes = completed.TotalBytes, TotalBytes = completed.TotalBytes, IsCaughtUp = true, IsComplete = true, Error = null,
            IsBlocked = false,
        });

        // Another volume of the group may have joined late, or have lost its completion in a crash. This one's data stays as it is.
        while (true)
        {
            await PauseAsync(move, duration: null, stop);
            await SendSealedAsync(move, stop);
        }
    }

    private async Task<CopyResult> SendSealedAsync(VolumeMove move, CancellationToken stop)
    {
        volume.IsSealed = true;
        try
        {
            await volume.Context.Containers.KillWritersAsync(stop); // the users' tasks have ended, and are down until the move ends
            if (services.Folders is { } folders)
                await folders[volume.Context.Name].EndTrialsAsync(FilesJob.StackOf(volume.Role.Record), stop);
            return (await volume.CopyAsync(move.Target, CopyKind.Final, bytesPerSecond: 0, progress: null, unchanged: null, stop)).Result;
        }
        finally
        {
            volume.IsSealed = false;
        }
    }

    /// <summary>An error is shown until an attempt has got further than the one that failed.</summary>
    private Action<CopyProgress> ShowProgress()
    {
        var shownAt = services.Time.GetTimestamp();
        return now =>
        {
            if (services.Time.GetElapsedTime(shownAt) < ProgressInterval)
                return;
            shownAt = services.Time.GetTimestamp();
            Report(before => before.Error is not null && now.CopiedBytes <= before.CopiedBytes
                ? before
                : before with { CopiedBytes = now.CopiedBytes, TotalBytes = now.TotalBytes, Error = null });
        };
    }

    private void Report(Func<MoveProgress, MoveProgress> change) => volume.Report(status => status with { Move = change(status.Move!) });
}
