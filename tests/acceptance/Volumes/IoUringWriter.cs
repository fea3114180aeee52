using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Makes one write through a ring of io_uring(7).</summary>
internal static unsafe partial class IoUringWriter
{
    private const int Setup = 425, Enter = 426, OpWrite = 23, GetEvents = 1, ReadWrite = 3, Shared = 1, MappedBytes = 4096;
    private const long EntriesOffset = 0x10000000;

    /// <summary>Indexes into the words of struct io_uring_params.</summary>
    private const int SubmissionTail = 11, CompletionTail = 21, Completions = 25;

    /// <summary>A plain write stands in if io_uring is turned off: no program can use it then.</summary>
    internal static void Write(SafeFileHandle file, ReadOnlySpan<byte> data, long offset)
    {
        var layout = stackalloc uint[30];
        new Span<uint>(layout, 30).Clear();
        using var ring = new SafeFileHandle(syscall(Setup, 1, (nint)layout, 0, 0, 0, 0), ownsHandle: true);
        if (ring.IsInvalid)
        {
            FileBlocks.Write(file, data, offset);
            return;
        }

        var queues = (byte*)mmap(0, MappedBytes, ReadWrite, Shared, ring, 0);
        var entry = (long*)mmap(0, MappedBytes, ReadWrite, Shared, ring, EntriesOffset);
        fixed (byte* start = data)
        {
            entry[0] = OpWrite | ((long)file.DangerousGetHandle() << 32);
            (entry[1], entry[2], entry[3]) = (offset, (long)start, data.Length);
            Volatile.Write(ref *(uint*)(queues + layout[SubmissionTail]), 1);
            while (Volatile.Read(ref *(uint*)(queues + layout[CompletionTail])) == 0)
                syscall(Enter, ring.DangerousGetHandle(), 1, 1, GetEvents, 0, 0);
        }

        var written = *(int*)(queues + layout[Completions] + sizeof(long));
        Assert.Equal((data.Length, 0, 0), (written, munmap((nint)queues, MappedBytes), munmap((nint)entry, MappedBytes)));
    }

    [LibraryImport("libc")]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d, nint e, nint f);

    [LibraryImport("libc")]
    private static partial nint mmap(nint address, nint length, int protection, int flags, SafeFileHandle fd, long offset);

    [LibraryImport("libc")]
    private static partial int munmap(nint address, nint length);
}
