using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>Changes a few large files of a folder at random, in every way that the kernel offers.</summary>
internal sealed unsafe partial class RandomFileWriter : IDisposable
{
    private const int Page = 4096, FileBytes = 3 << 20, MaxBytes = 8 * Page;
    private const int KeepSize = 1, PunchHole = 2, CollapseRange = 8, ZeroRange = 0x10, InsertRange = 0x20;

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly SharedPages buffer = new(MaxBytes);
    private readonly SeededRandom random;
    private readonly string folder;
    private readonly MemoryMappedViewAccessor lasting;
    private readonly nint context;
    private bool isInFlight;

    internal RandomFileWriter(string folder, ulong seed)
    {
        (this.folder, random) = (folder, new(seed));
        foreach (var name in Names.Append("mapped").Append("source"))
            Create(Path.Combine(folder, name));
        lasting = Map(Path.Combine(folder, "mapped"));
        nint created = 0;
        Check(syscall(ByArchitecture.Choose(x64: 206, arm64: 0), 1, (nint)(&created), 0, 0, 0)); // io_setup
        context = created;
        Ways =
        [
            ("write", file => FileBlocks.Write(file, Bytes(1 + random.Below(MaxBytes)), random.Below(FileBytes))),
            ("append", file => FileBlocks.Write(file, Bytes(1 + random.Below(Page)), Inodes.Status(file).Size + random.Below(3 * Page))),
            ("direct", WriteDirectly),
            ("aio", Submit),
            ("lasting mapping", _ => lasting.Write(random.Below(8) * 300_000, random.Next())),
            ("truncate", Truncate),
            ("allocate", file => Check(fallocate(file, 0, random.Below(2 * FileBytes), MaxBytes))),
            ("punch", file => Check(fallocate(file, PunchHole | KeepSize, random.Below(FileBytes), 1 + random.Below(MaxBytes)))),
            ("zero", file => Check(fallocate(file, ZeroRange, random.Below(FileBytes), 1 + random.Below(MaxBytes)))),
            ("copy_file_range", CopyRange),
            ("splice", Splice),
            ("rename", _ => Exchange()),
            ("reuse", Recreate),
            ("new mapping", WriteToNewMapping),
            ("read into a mapping", ReadIntoMapping),
            ("remove from a mapping", RemoveFromMapping),
            ("shift", Shift),
            ("io_uring", file => IoUringWriter.Write(file, Bytes(MaxBytes), AnyPage())),
            ("direct io_uring", WriteDirectlyByRing),
        ];
    }

    internal (string Name, Action<SafeFileHandle> Change)[] Ways { get; }

    internal void Change(int way)
    {
        AwaitWrite();
        using var file = KernelFile.Open(AnyPath(), KernelFile.ReadWrite);
        Ways[way].Change(file);
    }

    /// <summary>Waits for the asynchronous write, if one is under way.</summary>
    internal void AwaitWrite()
    {
        var result = stackalloc long[4];
        while (isInFlight)
        {
            isInFlight = syscall(ByArchitecture.Choose(x64: 208, arm64: 4), context, 1, 1, (nint)result, 0) != 1; // io_getevents
            Assert.True(isInFlight ? Marshal.GetLastPInvokeError() == Errno.EINTR : result[2] == MaxBytes);
        }
    }

    public void Dispose()
    {
        Check(syscall(ByArchitecture.Choose(x64: 207, arm64: 1), context, 0, 0, 0, 0)); // io_destroy
        lasting.Dispose();
        buffer.Dispose();
    }

    private static void Check(long result) => Assert.True(result >= 0, Marshal.GetLastPInvokeErrorMessage());

    private static SafeFileHandle OpenDirect(SafeFileHandle file) =>
        KernelFile.Open(FileOps.PathOf(file), KernelFile.ReadWrite | ByArchitecture.Choose(x64: 0x4000, arm64: 0x10000));

    private static MemoryMappedViewAccessor Map(string path)
    {
        using var mapping = MemoryMappedFile.CreateFromFile(path);
        return mapping.CreateViewAccessor();
    }

    private string AnyPath() => Path.Combine(folder, Names[random.Below(Names.Length)]);

    private long AnyPage() => random.Chance(10) ? 0 : random.Below((FileBytes - MaxBytes) / Page) * Page;

    private Span<byte> Bytes(int count) => Fill(new Span<byte>(buffer.Start, MaxBytes))[..count];

    private Span<byte> Fill(Span<byte> bytes)
    {
        foreach (ref var word in MemoryMarshal.Cast<byte, ulong>(bytes))
            word = random.Next();
        return bytes;
    }

    /// <summary>One large write makes large folios.</summary>
    private void Create(string path) => File.WriteAllBytes(path, Fill(new byte[FileBytes]));

    private void WriteDirectly(SafeFileHandle file)
    {
        using var direct = OpenDirect(file);
        FileBlocks.Write(direct, Bytes(MaxBytes), AnyPage());
    }

    private void Submit(SafeFileHandle file)
    {
        using var direct = OpenDirect(file);
        var write = 1 | ((long)direct.DangerousGetHandle() << 32);
        var request = stackalloc long[8] { 0, 0, write, (long)buffer.Start, Bytes(MaxBytes).Length, AnyPage(), 0, 0 }; // struct iocb
        Check(syscall(ByArchitecture.Choose(x64: 209, arm64: 2), context, 1, (nint)(&request), 0, 0)); // io_submit
        isInFlight = true;
    }

    private void Truncate(SafeFileHandle file)
    {
        var size = Inodes.Status(file).Size;
        FileBlocks.SetLength(file, FileBytes - random.Below(FileBytes / 4));
        FileBlocks.SetLength(file, random.Chance(80) ? size : FileBytes + random.Below(MaxBytes));
    }

    private void Shift(SafeFileHandle file)
    {
        Check(fallocate(file, InsertRange, AnyPage(), Page));
        Check(fallocate(file, CollapseRange, AnyPage(), Page));
    }

    /// <summary>On xfs it makes a reflink.</summary>
    private void CopyRange(SafeFileHandle file)
    {
        using var source = File.OpenHandle(Path.Combine(folder, "source"));
        var (from, to) = (AnyPage(), AnyPage());
        Check(copy_file_range(source, &from, file, &to, MaxBytes, 0));
    }

    private void Splice(SafeFileHandle file)
    {
        var (reader, writer) = KernelFile.Pipe();
        using (reader)
        using (var pipe = new FileStream(writer, FileAccess.Write, bufferSize: 0))
        {
            long to = random.Below(FileBytes);
            pipe.Write(Bytes(Page));
            Check(splice(reader, null, file, &to, Page, 0));
        }
    }

    private void Exchange()
    {
        var (first, second, spare) = (AnyPath(), AnyPath(), Path.Combine(folder, "spare"));
        FileOps.Rename(first, spare);
        if (first != second)
            FileOps.Rename(second, first);
        FileOps.Rename(spare, second);
    }

    /// <summary>The new file mostly has the inode of the old one, and may have its size without any write.</summary>
    private void Recreate(SafeFileHandle unused)
    {
        unused.Dispose();
        var path = AnyPath();
        File.Delete(path);
        using (var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write))
            FileBlocks.SetLength(file, FileBytes);
        if (random.Chance(50))
            Create(path);
    }

    private void WriteToNewMapping(SafeFileHandle file)
    {
        using var mapping = new SharedPages(file, FileBytes);
        for (var i = 0; i < 8; i++)
            mapping.Start[random.Below(FileBytes)]++;
    }

    private void ReadIntoMapping(SafeFileHandle file)
    {
        using var mapping = new SharedPages(file, FileBytes);
        using var source = File.OpenHandle(Path.Combine(folder, "source"));
        FileBlocks.Read(source, new(mapping.Start + AnyPage(), MaxBytes), AnyPage());
    }

    private void RemoveFromMapping(SafeFileHandle file)
    {
        const int Remove = 9;
        using var mapping = new SharedPages(file, FileBytes);
        Check(syscall(ByArchitecture.Choose(x64: 28, arm64: 233), (nint)(mapping.Start + AnyPage()), MaxBytes, Remove, 0, 0)); // madvise
    }

    private void WriteDirectlyByRing(SafeFileHandle file)
    {
        using var direct = OpenDirect(file);
        IoUringWriter.Write(direct, Bytes(MaxBytes), AnyPage());
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d, nint e);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle fd, int mode, long offset, long length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint copy_file_range(SafeFileHandle from, long* fromOffset, SafeFileHandle to, long* at, nint count, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint splice(SafeFileHandle from, long* fromOffset, SafeFileHandle to, long* at, nint count, uint flags);
}
