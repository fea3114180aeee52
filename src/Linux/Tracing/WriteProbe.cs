using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Tracing;

/// <summary>
/// Changes a file in each common way, and checks the events. Tracepoints are no stable interface, and mount options bypass some.
/// </summary>
public static unsafe class WriteProbe
{
    /// <summary>A multiple of every page and sector.</summary>
    private const int Step = 64 << 10;

    /// <param name="file">An empty file.</param>
    /// <param name="drain">Returns the file's events since its last call.</param>
    /// <exception cref="IOException">An event is missing.</exception>
    public static void Run(FileWriteEvents source, SafeFileHandle file, Func<FileWrite[]> drain)
    {
        FileBlocks.SetLength(file, 4 * Step);
        Expect("buffered writes", Step + 1, Step + 2, () => FileBlocks.Write(file, [1], Step + 1), WriteKind.Locked);
        if (!source.Covers(file))
            throw new IOException("the file system has no extents, or uses DAX");

        using (var direct = KernelFile.Open(FileOps.PathOf(file), KernelFile.ReadWrite | KernelFile.Direct))
        using (var aligned = new SharedPages(Step))
        {
            WriteKind[] kinds = source.ReportsDirectEnd ? [WriteKind.DirectBegin, WriteKind.DirectEnd] : [WriteKind.DirectBegin];
            foreach (var at in (int[])[0, 2 * Step, 2 * Step]) // a kernel may have a path of its own for an overwrite
                Expect("direct writes", at, at + Step, () => FileBlocks.Write(direct, new(aligned.Start, Step), at), kinds);
        }

        Expect("mappings", 0, Step, () => new SharedPages(file, Step).Dispose(), WriteKind.Mapped);
        using (var mapping = new SharedPages(file, 2 * Step))
        {
            for (var round = 0; round < 2; round++)
            {
                // The kernel does the store, so that a full or failing disk gives an error and not SIGBUS.
                FileBlocks.WriteBack(file);
                Expect("mapped writes", Step, Step + 1, () => FileBlocks.Read(file, new(mapping.Start + Step, 1), 0), WriteKind.Dirtied);
            }
        }

        Expect("holes", 0, Step, () => FileBlocks.PunchHole(file, 0, Step), WriteKind.Locked);
        Expect("truncations", Step + 1, 4 * Step, () => FileBlocks.SetLength(file, Step + 1), WriteKind.Locked);

        void Expect(string subject, long start, long end, Action change, params WriteKind[] kinds)
        {
            drain();
            change();
            var events = drain();
            if (!Array.TrueForAll(kinds, kind => Has(kind, start) && Has(kind, end - 1)))
                throw new IOException($"the kernel does not report {subject} on this file system");

            bool Has(WriteKind kind, long offset) => Array.Exists(events, e => e.Kind == kind && e.Start <= offset && offset < e.End);
        }
    }
}
