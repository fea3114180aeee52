using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Lab;

/// <summary>
/// Identifies a process in a file, by its pid and its start time in clock ticks since boot. A later process with the same pid has another
/// start time.
/// </summary>
public sealed record ProcessIdentity(int Pid, ulong StartTime)
{
    public bool IsAlive
    {
        get
        {
            using var found = Find();
            return found is not null;
        }
    }

    /// <exception cref="LinuxException">The process has ended.</exception>
    public static ProcessIdentity FromPid(int pid) =>
        ProcessStat.Read(pid) is { } stat ? new ProcessIdentity(pid, stat.StartTime) : throw new LinuxException($"look at process {pid}", 3);

    /// <summary>Opens a descriptor of the process; null when it has ended, even if another process has its pid now.</summary>
    public SafeFileHandle? Find()
    {
        if (PidFd.Find(Pid) is not { } held)
            return null;
        // The pid may have been reused after the descriptor was opened, so the start time is compared and the descriptor is checked again.
        if (ProcessStat.Read(Pid) is { Ended: false } stat && stat.StartTime == StartTime && !PidFd.HasEnded(held))
            return held;
        held.Dispose();
        return null;
    }

    /// <summary>Sends a signal and waits for the process's end; false when it still runs after <paramref name="timeout"/>.</summary>
    public async Task<bool> EndAsync(int signal, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        using var held = Find();
        if (held is null)
            return true;
        PidFd.Signal(held, signal);
        var began = time.GetTimestamp();
        while (!PidFd.HasEnded(held))
        {
            if (time.GetElapsedTime(began) > timeout)
                return false;
            await Task.Delay(TimeSpan.FromMilliseconds(5), time, stop);
        }

        return true;
    }
}
