using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// A timer on CLOCK_BOOTTIME (timerfd_create(2)). Unlike .NET's timers, that clock goes on while the machine is suspended, and all
/// processes of the host read the same value.
/// </summary>
public sealed partial class BootTimer : IDisposable
{
    private const int BootClock = 7;
    private const int Absolute = 1;

    private readonly SafeFileHandle fd = timerfd_create(BootClock, KernelFile.CloseOnExec) is >= 0 and var made
        ? new SafeFileHandle(made, ownsHandle: true)
        : throw LinuxException.Last("timerfd_create");

    /// <summary>The time since the machine has started.</summary>
    public static TimeSpan Now() => clock_gettime(BootClock, out var now) == 0
        ? TimeSpan.FromTicks((now.Seconds * TimeSpan.TicksPerSecond) + (now.Nanoseconds / TimeSpan.NanosecondsPerTick))
        : throw LinuxException.Last("clock_gettime");

    /// <summary>Replaces the time at which <see cref="Wait"/> returns. Any thread may call it.</summary>
    /// <param name="at">A value of <see cref="Now"/>; null: never.</param>
    public void Set(TimeSpan? at)
    {
        var ticks = at is { } time ? Math.Max(time.Ticks, 1) : 0; // zero disarms the timer
        var value = new TimeSpec(ticks / TimeSpan.TicksPerSecond, ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
        if (timerfd_settime(fd, Absolute, new TimerSpec(default, value), 0) != 0)
            throw LinuxException.Last("timerfd_settime");
    }

    /// <summary>Blocks the thread until the time has come.</summary>
    public void Wait() => EventFd.Wait(fd); // both kinds of file are read as a counter

    public void Dispose() => fd.Dispose();

    [LibraryImport("libc", SetLastError = true)]
    private static partial int clock_gettime(int clock, out TimeSpec time);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int timerfd_create(int clock, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int timerfd_settime(SafeFileHandle fd, int flags, in TimerSpec value, nint old);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimerSpec(TimeSpec Interval, TimeSpec Value);
}
