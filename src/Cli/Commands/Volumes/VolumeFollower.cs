using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>Waits for the end of a backup or a restore. It prints the volume's problems, which may explain a delay.</summary>
internal static class VolumeFollower
{
    /// <summary>The exit code after Ctrl-C.</summary>
    internal const int Interrupted = 130;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A shorter wait needs no explanation, and the problems may be the very ones that the work ends.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(10);

    /// <summary>Returns the volume as it is at the end; null if the user has stopped the wait.</summary>
    internal static async Task<VolumeOverview?> UntilAsync(
        Invocation call, VolumeOverview seen, Func<OwnedVolume, bool> hasEnded, string work, CancellationToken stop)
    {
        var (time, warned) = (call.Shell.Time, new HashSet<string>(StringComparer.Ordinal));
        var began = time.GetTimestamp();
        try
        {
            do
            {
                if (time.GetElapsedTime(began) >= WarningDelay)
                    await call.WarnAsync(VolumeText.Warnings([seen]).Where(warned.Add));
                await Task.Delay(PollInterval, time, stop);
                seen = await call.Client.GetAsync<VolumeOverview>(VolumeQueries.PathOf(seen.Volume.Name), stop);
            }
            while (!hasEnded(seen.Volume));
            return seen;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.WarnAsync([$"Stopped waiting; the {work} continues. Follow it with: orch volume ls"]);
            return null;
        }
    }
}
