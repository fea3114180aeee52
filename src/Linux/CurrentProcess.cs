using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>This process's settings, capabilities and limits.</summary>
public static unsafe partial class CurrentProcess
{
    private const int HangUp = 1;
    private const int SetDumpable = 4;
    private const int CapBoundingRead = 23;
    private const int SetChildSubreaper = 36;
    private const uint CapabilityVersion3 = 0x20080522;
    private const uint SealsAll = 0xf; // seal, shrink, grow, write
    private const int AddSeals = 1033;
    private const uint MemFdAllowSealing = 2;
    private const uint MemFdCloseOnExec = 1;

    /// <summary>
    /// Hides this process's memory and descriptors from everyone but the host's root. A new child shares our memory for a moment while it
    /// is already visible inside its container.
    /// </summary>
    public static void SetNonDumpable()
    {
        if (prctl(SetDumpable, 0, 0, 0, 0) == -1)
            throw LinuxException.Last("prctl PR_SET_DUMPABLE");
    }

    /// <summary>Makes this process the parent of its children's orphans.</summary>
    public static void BecomeSubreaper()
    {
        if (prctl(SetChildSubreaper, 1, 0, 0, 0) == -1)
            throw LinuxException.Last("prctl PR_SET_CHILD_SUBREAPER");
    }

    /// <summary>
    /// Ends this process at once. Nothing is flushed and no exit handler runs, which saves the milliseconds of .NET's own shutdown.
    /// </summary>
    public static void Exit(int code) => _exit(code);

    /// <summary>
    /// Leaves the terminal and session of the process that started this one. Does nothing if this process already leads a session.
    /// </summary>
    public static void LeaveSession() => _ = setsid();

    /// <summary>
    /// Gives SIGHUP its default action again, which <c>nohup</c> has taken away. .NET sets no handler for a signal that is ignored.
    /// </summary>
    public static void ResetHangUp()
    {
        if (signal(HangUp, 0) == -1)
            throw LinuxException.Last("signal SIGHUP");
    }

    /// <summary>The bounding set as a bit mask by capability number.</summary>
    public static ulong BoundingCapabilities()
    {
        ulong set = 0;
        for (var number = 0; number < 64; number++)
        {
            var has = prctl(CapBoundingRead, (nuint)number, 0, 0, 0);
            if (has < 0)
                break; // beyond the last one this kernel knows
            set |= (ulong)has << number;
        }
        return set;
    }

    /// <summary>The permitted set as a bit mask.</summary>
    public static ulong PermittedCapabilities()
    {
        var header = stackalloc uint[2] { CapabilityVersion3, 0 };
        var data = stackalloc uint[6];
        if (capget(header, data) == -1)
            throw LinuxException.Last("capget");
        return data[1] | ((ulong)data[4] << 32);
    }

    /// <summary>Hard limit of a resource (setrlimit(2) numbering).</summary>
    public static ulong HardLimit(int resource)
    {
        var limit = stackalloc ulong[2];
        return getrlimit(resource, limit) == 0 ? limit[1] : throw LinuxException.Last($"getrlimit {resource}");
    }

    /// <summary>Creates an empty file in memory.</summary>
    public static SafeFileHandle MemoryFile(string name) => memfd_create(name, MemFdCloseOnExec | MemFdAllowSealing) is >= 0 and var fd
        ? new(fd, ownsHandle: true)
        : throw LinuxException.Last($"memfd_create {name}");

    /// <summary>Creates an executable file in memory that can no longer be changed.</summary>
    public static SafeFileHandle SealedFile(string name, ReadOnlySpan<byte> content)
    {
        var file = MemoryFile(name);
        RandomAccess.Write(file, content, 0);
        if (fcntl((int)file.DangerousGetHandle(), AddSeals, SealsAll) == -1)
            throw LinuxException.Last($"seal {name}");
        return file;
    }

    /// <summary>Returns the C heap's free pages to the kernel, from all arenas, including pages below memory in use.</summary>
    public static void TrimHeap() => _ = malloc_trim(0);

    /// <summary>
    /// Lets all threads that start from now on share two arenas of the C heap. By default glibc makes eight for each CPU, and each keeps
    /// the pages that its longest-lived blocks happen to lie in, so a process whose threads come and go grows for hours.
    /// </summary>
    public static void ShareHeapArenas()
    {
        const int ArenaMax = -8;
        _ = mallopt(ArenaMax, 2);
    }

    [LibraryImport("libc")]
    private static partial void _exit(int code);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint a, nuint b, nuint c, nuint d);

    [LibraryImport("libc")]
    private static partial int malloc_trim(nuint pad);

    [LibraryImport("libc")]
    private static partial int mallopt(int parameter, int value);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setsid();

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint signal(int number, nint handler);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int capget(uint* header, uint* data);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int getrlimit(int resource, ulong* limit);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int memfd_create(string name, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(int fd, int command, nuint argument);
}
