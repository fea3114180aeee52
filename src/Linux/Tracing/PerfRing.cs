using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Tracing;

/// <summary>
/// One CPU's ring buffer of perf_event_open(2): for the new mappings of all processes and the samples of tracepoints, or for the loading
/// of BPF programs. All of it belongs to descriptors, so the kernel keeps nothing when the process dies.
/// </summary>
internal sealed unsafe partial class PerfRing : IDisposable
{
    private const uint PERF_TYPE_SOFTWARE = 1, PERF_TYPE_TRACEPOINT = 2, PERF_COUNT_SW_DUMMY = 9;
    private const ulong PERF_SAMPLE_TIME = 4, PERF_SAMPLE_RAW = 0x400, PERF_FORMAT_TOTAL_TIME_ENABLED = 1, CLOCK_MONOTONIC = 1;
    private const ulong Disabled = 1, AllMappings = (1 << 8) | (1 << 17) | (1 << 23), Watermark = 1 << 14, UseClock = 1 << 25;
    private const ulong BpfEvents = 1 << 30;
    private const nuint PERF_EVENT_IOC_QUERY_BPF = 0xC008240A;
    private const nuint PERF_EVENT_IOC_ENABLE = 0x2400, PERF_EVENT_IOC_SET_OUTPUT = 0x2405, PERF_EVENT_IOC_SET_FILTER = 0x40082406;
    private const int PERF_FLAG_FD_CLOEXEC = 8, AttributeBytes = 96, HeadOffset = 1024, TailOffset = 1032;

    /// <summary>The largest record is a mapping's, with a path of PATH_MAX.</summary>
    private const int MaxRecordBytes = 8192;

    /// <summary>More than a tick of the coarsest clock.</summary>
    private static readonly TimeSpan ClockTimeout = TimeSpan.FromMilliseconds(20);

    private static readonly nint OpenNumber = ByArchitecture.Choose(x64: 298, arm64: 241);

    private readonly List<(string Name, SafeFileHandle Handle)> tracepoints = [];
    private readonly byte[] wrapped = new byte[MaxRecordBytes];
    private readonly SharedPages pages;
    private readonly int cpu, size, watermark;

    private PerfRing(int cpu, int size, int watermark, ulong records, string subject)
    {
        (this.cpu, this.size, this.watermark) = (cpu, size, watermark);
        Handle = Open(PERF_TYPE_SOFTWARE, PERF_COUNT_SW_DUMMY, records, subject);
        try
        {
            pages = new(Handle, Environment.SystemPageSize + size);
        }
        catch
        {
            Handle.Dispose();
            throw;
        }
    }

    internal SafeFileHandle Handle { get; }

    /// <summary>Its handle is readable after each sixteenth of the buffer.</summary>
    /// <param name="size">A power of two.</param>
    internal static PerfRing ForWrites(int cpu, int size) => new(cpu, size, size / 16, AllMappings, "mappings");

    /// <summary>Its handle is readable after each record, so that a program is still there when its record is read.</summary>
    internal static PerfRing ForPrograms(int cpu) =>
        new(cpu, Math.Max(8 * MaxRecordBytes, Environment.SystemPageSize), watermark: 1, BpfEvents, "BPF programs");

    /// <summary>Finds a tracepoint that has a BPF program attached. Returns its name, or null.</summary>
    internal string? FindFiltered() => tracepoints.Find(point => CountPrograms(point.Handle) > 0).Name;

    /// <summary>False if the CPU has been offline, as in a suspension. That ends its events without a record.</summary>
    internal bool IsRunning()
    {
        var (before, began) = (ReadEnabledTime(), FileWriteEvents.Now);
        while (FileWriteEvents.Now - began < ClockTimeout)
        {
            if (ReadEnabledTime() != before)
                return true;
        }

        return ReadEnabledTime() != before;
    }

    internal void Add(Tracepoint point, string filter)
    {
        var added = Open(PERF_TYPE_TRACEPOINT, (ulong)point.Id, Disabled, point.Name);
        tracepoints.Add((point.Name, added));
        if (ioctl(added, PERF_EVENT_IOC_SET_FILTER, filter) != 0
            || ioctl(added, PERF_EVENT_IOC_SET_OUTPUT, Handle.DangerousGetHandle()) != 0 || ioctl(added, PERF_EVENT_IOC_ENABLE, 0) != 0)
            throw LinuxException.Last($"enable the tracepoint {point.Name}");
    }

    /// <summary>Passes on the waiting records with their headers. False: the kernel may have dropped some.</summary>
    internal bool Drain(Action<ReadOnlySpan<byte>> take)
    {
        ref var head = ref *(long*)(pages.Start + HeadOffset);
        ref var tail = ref *(long*)(pages.Start + TailOffset);
        var data = new ReadOnlySpan<byte>(pages.Start + Environment.SystemPageSize, size);
        var (first, end) = (tail, Volatile.Read(ref head));
        for (var position = first; position < end;)
        {
            var rest = data[(int)(position & (size - 1))..];
            int length = MemoryMarshal.Read<ushort>(rest[6..]); // records are aligned, so a header does not wrap
            if (length > rest.Length)
            {
                rest.CopyTo(wrapped);
                data[..(length - rest.Length)].CopyTo(wrapped.AsSpan(rest.Length));
                rest = wrapped;
            }

            take(rest[..length]);
            position += length;
        }

        // PERF_RECORD_LOST comes only with the next record that fits, which may be too late.
        Interlocked.Exchange(ref tail, end);
        return Volatile.Read(ref head) - first < size - (2 * MaxRecordBytes);
    }

    public void Dispose()
    {
        foreach (var tracepoint in tracepoints)
            tracepoint.Handle.Dispose();
        pages.Dispose();
        Handle.Dispose();
    }

    /// <summary>A kernel that refuses the query has no programs on tracepoints.</summary>
    private static uint CountPrograms(SafeFileHandle tracepoint)
    {
        var query = stackalloc uint[2] { 0, 0 }; // struct perf_event_query_bpf: the room for ids, and their number
        return ioctl(tracepoint, PERF_EVENT_IOC_QUERY_BPF, (nint)query) == 0 ? query[1] : 0;
    }

    private SafeFileHandle Open(uint type, ulong config, ulong flags, string subject)
    {
        // struct perf_event_attr: type and size, config, period, sample type, read format, flags, watermark, and at last the clock.
        var attributes = stackalloc ulong[AttributeBytes / sizeof(ulong)]
        {
            type | ((ulong)AttributeBytes << 32), config, 1, PERF_SAMPLE_TIME | PERF_SAMPLE_RAW, PERF_FORMAT_TOTAL_TIME_ENABLED,
            flags | Watermark | UseClock, (ulong)watermark, 0, 0, 0, 0, CLOCK_MONOTONIC << 32,
        };
        var fd = syscall(OpenNumber, (nint)attributes, -1, cpu, -1, PERF_FLAG_FD_CLOEXEC);
        return fd >= 0 ? new(fd, ownsHandle: true) : throw LinuxException.Last($"perf_event_open for {subject}");
    }

    private long ReadEnabledTime()
    {
        var values = stackalloc long[2] { 0, 0 }; // the count comes first
        return read(Handle, values, 2 * sizeof(long)) >= 0 ? values[1] : throw LinuxException.Last("read a perf event");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint attributes, nint pid, nint cpu, nint group, nint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, nint argument);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, string argument);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(SafeFileHandle fd, long* values, nint size);
}
