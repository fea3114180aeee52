using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>Freezes a RUN step at the <see cref="DiskFloor"/> while the clean-up frees space, and ends the step if that fails.</summary>
internal sealed class GuardedBuildRunner(IBuildRunner steps, IRuntime runtime, SpaceRequests space, TimeProvider time) : IBuildRunner
{
    private const string Subject = "the build step";

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(10), MaxInterval = TimeSpan.FromSeconds(1);

    public IReadOnlyList<Problem> Check(HostConfig settings) => steps.Check(settings);

    public async Task<int> RunAsync(BuildStep step, BuildOutput output, CancellationToken stop)
    {
        var disk = await space.FreeAsync(step.UpperDir, bytes: 1, inodes: 1, stop);
        if (!DiskFloor.Fits(disk, bytes: 1, inodes: 1))
            throw FreeSpaceGuard.NoSpace(Subject, disk);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var exit = steps.RunAsync(step, output, ends.Token);
        try
        {
            var wasFull = false;
            while (!stop.IsCancellationRequested
                && await Task.WhenAny(exit, Task.Delay(DiskFloor.PollInterval(disk, MinInterval, MaxInterval), time, ends.Token)) != exit)
            {
                var seen = FileSystemUsage.Read(step.UpperDir);
                wasFull |= seen is { Bytes: > 0, AvailableBytes: 0 };
                disk = await RequireSpaceAsync(step, disk, seen, stop);
            }

            var code = await exit;

            // The step may have filled the disk between two looks, and the clean-up may have freed space too late for it.
            disk = FileSystemUsage.Read(step.UpperDir);
            var hadRoom = !wasFull && DiskFloor.Fits(disk);
            return code == 0 || hadRoom ? code : throw FreeSpaceGuard.NoSpace(Subject, disk);
        }
        finally
        {
            await ends.CancelAsync();
            await ((Task)exit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Expects that the disk loses as much until the next look as since the last, up to the floor's size.</summary>
    private async Task<FileSystemUsage> RequireSpaceAsync(
        BuildStep step, FileSystemUsage before, FileSystemUsage disk, CancellationToken stop)
    {
        var bytes = Math.Clamp(before.AvailableBytes - disk.AvailableBytes, 0, DiskFloor.Bytes(disk));
        var inodes = Math.Clamp(before.AvailableInodes - disk.AvailableInodes, 0, Math.Max(0, DiskFloor.Inodes(disk)));
        if (DiskFloor.Fits(disk, bytes, inodes))
            return disk;
        await UnlessAbsentAsync(runtime.PauseAsync(step.Id, CancellationToken.None));
        try
        {
            disk = await space.FreeAsync(step.UpperDir, bytes, inodes, stop);
            if (DiskFloor.Fits(disk, bytes, inodes))
                return disk;
            await UnlessAbsentAsync(runtime.SignalAsync(step.Id, Signals.Kill, CancellationToken.None));
            throw FreeSpaceGuard.NoSpace(Subject, disk, inodes);
        }
        finally
        {
            await UnlessAbsentAsync(runtime.ResumeAsync(step.Id, CancellationToken.None));
        }
    }

    private static async Task UnlessAbsentAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (RuntimeException)
        {
            // The step has not started yet, or has just ended. A step that does not fit is cancelled in any case.
        }
    }
}
