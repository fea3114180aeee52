using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Waits for the end of a backup, a restore or a promotion. It prints the volume's problems, which may explain a delay.</summary>
internal static class VolumeFollower
{
    /// <summary>The exit code after Ctrl-C.</summary>
    internal const int Interrupted = 130;

    /// <summary>The first read has no delay, because the work of a stack's other volumes has often ended during an earlier wait.</summary>
    private static readonly Backoff Polls = new() { First = TimeSpan.FromMilliseconds(25), Max = TimeSpan.FromMilliseconds(250) };

    /// <summary>A shorter wait needs no explanation, and the problems may be the very ones that the work ends.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    internal static ulong RequestedEpoch(OwnedVolume begun) => begun.Epoch + (begun.Reset is null ? 0u : 1u);

    /// <summary>Waits until the data of a requested epoch is in place, and says so.</summary>
    /// <exception cref="CommandException">The node cannot put it in place, or another request came in between.</exception>
    internal static async Task<VolumeOverview?> UntilEpochAsync(
        Invocation call, VolumeOverview begun, string work, string done, CancellationToken stop)
    {
        var (name, epoch) = (begun.Volume.Name, RequestedEpoch(begun.Volume));
        if (await UntilAsync(call, begun, HasEnded, work, stop) is not { } ended)
            return null;
        if (ended.Volume.Epoch < epoch || (ended.Volume.Epoch > epoch && ended.Volume.Origin.Kind != VolumeOriginKind.Move))
            throw new CommandException($"the {work} of volume {name} was replaced by another change: see \"orch volume inspect\"");
        if (ended.Volume.Epoch == epoch && !ended.Volume.IsActive)
            throw new CommandException($"volume {name} is not {done} yet, and its node keeps retrying: {ended.Volume.Status.Error}");
        if (ended.Volume.Status.ServerError is { } unserved)
            throw new CommandException($"volume {name} is {done}, but {unserved}");
        await call.Shell.Out.WriteLineAsync($"Volume {name} is {done}.");
        return ended;

        bool HasEnded(OwnedVolume seen) => seen.Reset is null && (seen.Epoch != epoch || HasResult(seen));

        static bool HasResult(OwnedVolume seen) =>
            seen is { IsActive: true, Status.IsServerStarting: false } || (seen.Status.Error ?? seen.Status.ServerError) is not null;
    }

    /// <summary>Returns the volume as it is at the end; null if the user has stopped the wait.</summary>
    internal static async Task<VolumeOverview?> UntilAsync(
        Invocation call, VolumeOverview seen, Func<OwnedVolume, bool> hasEnded, string work, CancellationToken stop)
    {
        var (time, warned) = (call.Shell.Time, new HashSet<string>(StringComparer.Ordinal));
        var (began, shownAt, polls) = (time.GetTimestamp(), (long?)null, 0);
        try
        {
            do
            {
                if (time.GetElapsedTime(began) >= WarningDelay)
                    await call.WarnAsync(VolumeText.Warnings([seen]).Where(warned.Add));
                if (VolumeText.Waiting(seen.Volume) is { } waiting && warned.Add(waiting))
                    await call.WarnAsync([$"Volume {seen.Volume.Name}: {waiting}."]);
                var isProgressDue = shownAt is not { } last || time.GetElapsedTime(last) >= ProgressInterval;
                if (isProgressDue && VolumeText.Download(seen.Volume) is { } download && warned.Add(download))
                {
                    await call.WarnAsync([$"Volume {seen.Volume.Name}: {download}."]);
                    shownAt = time.GetTimestamp();
                }

                await Task.Delay(Polls.Delay(polls++, jitter: 0), time, stop);
                seen = await ReadAgainAsync(call, seen, stop);
            }
            while (!hasEnded(seen.Volume));
            return seen;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.WarnAsync([$"Stopped waiting; the {work} continues. Follow it with: orch volume ls"]);
            if (seen.Volume.IsRestoring)
                await call.WarnAsync([$"To cancel it: orch volume restore --cancel {ShellQuoting.Quote(seen.Volume.Name)}"]);
            return null;
        }
    }

    /// <exception cref="CommandException">The volume's move, restore or promotion has missed its deadline.</exception>
    internal static async Task<VolumeOverview> ReadAgainAsync(Invocation call, VolumeOverview seen, CancellationToken stop)
    {
        var next = await call.Client.GetAsync<VolumeOverview>(VolumeQueries.PathOf(seen.Volume.Name), stop);
        return next.IsStalled
            ? throw new CommandException(string.Join(
                '\n', [.. VolumeText.Warnings([next]), $"volume {next.Volume.Name} is making no progress, and the cluster keeps retrying"]))
            : next;
    }
}
