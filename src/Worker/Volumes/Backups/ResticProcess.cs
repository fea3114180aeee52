using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The work that one restic has done so far.</summary>
internal sealed record ResticUsage(int Pid, long ReadBytes, long WrittenBytes, TimeSpan Cpu);

/// <summary>Runs restic, and ends it when it is cancelled or makes no progress.</summary>
internal static class ResticProcess
{
    private const int Interrupt = 2;

    /// <summary>More than the retries of a back end that is away and the renewals of a lock read.</summary>
    internal const long MinProgressBytes = 32 << 10;

    /// <summary>The time that restic has to remove its lock before it is killed.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    /// <param name="stallTimeout">The time for which restic may neither read data nor compute. A transfer has no other limit.</param>
    /// <param name="onStart">Gets the pid.</param>
    /// <param name="isHeldUp">Whether restic waits for the other end of its input or output, which is no stall.</param>
    internal static async Task<ChildExit> RunAsync(
        ChildProcess restic, TimeSpan stallTimeout, Action<int> onStart, Func<bool>? isHeldUp, TimeProvider time, CancellationToken stop)
    {
        var (isStarted, isStalled) = (false, false);
        try
        {
            var exit = await restic.RunAsync(WaitAsync, time, stop);
            return exit with { IsTimedOut = isStalled };
        }
        catch (IOException e) when (!isStarted)
        {
            throw new ResticException($"restic cannot be started: {e.Message}", e);
        }

        async Task WaitAsync(int pid, Task exited)
        {
            isStarted = true;
            onStart(pid);
            do
                isStalled = await WatchAsync(pid, exited, stallTimeout, time, stop);
            while (isStalled && isHeldUp?.Invoke() == true);
            if (!exited.IsCompleted)
                PidFd.Kill(pid, Interrupt);
            await exited.WaitAsync(StopTimeout, time, CancellationToken.None);
        }
    }

    /// <summary>Returns true when the process has stalled, and false when it has ended or the run is cancelled.</summary>
    private static async Task<bool> WatchAsync(int pid, Task exited, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        var before = ReadUsage(pid) ?? new(pid, 0, 0, TimeSpan.Zero);
        while (true)
        {
            await exited.WaitAsync(timeout, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (exited.IsCompleted || stop.IsCancellationRequested)
                return false;
            if (ReadUsage(pid) is not { } now)
                continue; // it has just ended, or the kernel does not count: then restic's own limits apply
            if (now.ReadBytes - before.ReadBytes < MinProgressBytes && now.Cpu - before.Cpu < timeout / 300)
                return true;
            before = now;
        }
    }

    /// <summary>Null if the process has ended.</summary>
    internal static ResticUsage? ReadUsage(int pid)
    {
        try
        {
            // "rchar: 123" and "wchar: 456", which include sockets and pipes
            var counts = File.ReadLines($"/proc/{pid}/io").Take(2)
                .Select(line => long.Parse(line.AsSpan("rchar: ".Length), CultureInfo.InvariantCulture)).ToList();
            using var process = Process.GetProcessById(pid);
            return new(pid, counts[0], counts[1], process.TotalProcessorTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or InvalidOperationException
            or Win32Exception)
        {
            return null;
        }
    }
}
