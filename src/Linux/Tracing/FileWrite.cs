namespace Orchestrator.Linux.Tracing;

/// <summary>The point of a write at which the kernel reports it.</summary>
public enum WriteKind
{
    /// <summary>The writer holds the inode's lock. Readers see the change after <see cref="FileWriteEvents.AwaitWriters"/>.</summary>
    Locked,

    /// <summary>The writer may not have that lock yet.</summary>
    Announced,

    /// <summary>A direct write is submitted. Its data arrives at any later time.</summary>
    DirectBegin,

    /// <summary>A direct write or a direct read has ended. The event does not say which.</summary>
    DirectEnd,

    /// <summary>A clean folio within the range becomes dirty. Further writes through a mapping have no event until it is clean.</summary>
    Dirtied,

    /// <summary>The file gets a shared, writable mapping.</summary>
    Mapped,
}

/// <summary>A range of a file that may change.</summary>
/// <param name="End">Exclusive; <see cref="long.MaxValue"/> for the rest of the file.</param>
/// <param name="At">By <see cref="FileWriteEvents.Now"/>.</param>
public readonly record struct FileWrite(WriteKind Kind, ulong Inode, long Start, long End, TimeSpan At);
