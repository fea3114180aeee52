using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// Makes a real call on a mount every few seconds, and notices a client that hangs. The call is a program's: a thread that waits for FUSE
/// would keep the relay from ending.
/// </summary>
/// <param name="isClientWaiting">Whether the client waits for the server, so that a delay is not its fault.</param>
internal sealed class MountProbe(string mountPoint, Func<bool> isClientWaiting, TimeProvider time)
{
    /// <summary>The seconds are counted and not measured, so a host that stands still as a whole has no hung client.</summary>
    private const int HungSeconds = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3), Second = TimeSpan.FromSeconds(1);

    /// <param name="killClient">That ends all calls on the mount.</param>
    internal async Task RunAsync(Action killClient, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(Interval, time, stop);
            try
            {
                if (!await TryCallAsync(stop))
                    killClient();
            }
            catch (IOException failure)
            {
                await Console.Error.WriteLineAsync($"{mountPoint} cannot be probed: {failure.Message}");
            }
        }
    }

    /// <summary>An error is a reply too.</summary>
    private async Task<bool> TryCallAsync(CancellationToken stop)
    {
        using var call = new ChildProcess(["stat", "-f", mountPoint]).StartLongLived();
        await using var input = call.StandardInput;
        using var output = call.StandardOutput;
        var ended = call.WaitForExitAsync(stop);
        for (var seconds = 0; seconds < HungSeconds; seconds += isClientWaiting() ? 0 : 1)
        {
            await ended.WaitAsync(Second, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCompleted)
                return true;
        }

        return false;
    }
}
