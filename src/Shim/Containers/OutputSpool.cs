using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Keeps output that was read from a container and is not in its log yet, in files beside its FIFOs. So a shim that is killed loses no
/// output, and the next one writes nothing twice. Output moves from the FIFO to the spool within the kernel, then it is written to the log,
/// and then the log's position is recorded. The next shim cuts the log back to the recorded position and continues from there.
/// </summary>
/// <remarks>
/// The files are not synced, because they only have to survive the shim and not a crash of the machine. They are created at the first
/// output and take at most 128 KiB for each stream. If they cannot be written (the disk is full), output is read without a spool.
/// </remarks>
internal sealed class OutputSpool(string directory, SpoolSource source) : IDisposable
{
    private const int Reclaim = 64 * 1024;
    private const int StateSize = 4 * sizeof(long);

    private readonly Part[] parts = [new Part("stdout.spool"), new Part("stderr.spool")];
    private SafeFileHandle? state;
    private bool off;

    private string StatePath => Path.Combine(directory, "spool");

    /// <summary>Like <see cref="Fifo.Read"/>, but the spool keeps what was read.</summary>
    internal int Take(int number, SafeFileHandle fifo, Span<byte> buffer, LogPosition log)
    {
        if (off)
            return Fifo.Read(fifo, buffer);
        var part = parts[number];
        try
        {
            if (part.File is null)
                Open(part, log);
            if (source == SpoolSource.Terminal)
                return Copy(part, fifo, buffer);
            var count = SpoolFile.Move(fifo, part.File!, part.Length, buffer.Length);
            if (count > 0)
                Fill(part, buffer[..count]);
            return count;
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            TurnOff(); // the disk is full, or another program truncated the file
            return Fifo.Read(fifo, buffer);
        }
    }

    /// <summary>
    /// Records that everything read from the stream is in the log, except for the last <paramref name="held"/> bytes, whose line is not
    /// complete. The log ends at the given position.
    /// </summary>
    internal void Commit(int number, int held, LogPosition log)
    {
        var part = parts[number];
        if (off || part.File is null)
            return;
        try
        {
            part.Done = part.Length - held;
            WritePositions(log);
            if (held == 0 && part.Length > Reclaim)
            {
                // If the next shim finds the file shorter than the recorded position, there is nothing left to log.
                RandomAccess.SetLength(part.File, 0);
                part.Length = part.Done = part.Dropped = 0;
                WritePositions(log);
            }
            else if (part.Done - part.Dropped > Reclaim)
            {
                if (!SpoolFile.Drop(part.File, part.Done))
                    TurnOff();
                part.Dropped = part.Done;
            }
        }
        catch (IOException)
        {
            TurnOff();
        }
    }

    /// <summary>
    /// Opens the spool of an earlier shim and returns the log's position that it recorded last; null if the container had not written
    /// anything.
    /// </summary>
    internal LogPosition? Resume()
    {
        if (!File.Exists(StatePath))
            return null;
        try
        {
            state = SpoolFile.Open(StatePath);
            Span<byte> noted = stackalloc byte[StateSize];
            if (RandomAccess.Read(state, noted, 0) != StateSize)
                return null;
            for (var number = 0; number < parts.Length; number++)
                Resume(parts[number], BinaryPrimitives.ReadInt64LittleEndian(noted[(number * sizeof(long))..]));
            return new LogPosition(
                BinaryPrimitives.ReadInt64LittleEndian(noted[(2 * sizeof(long))..]), BinaryPrimitives.ReadUInt64LittleEndian(
                    noted[(3 * sizeof(long))..]));
        }
        catch (IOException)
        {
            TurnOff();
            return null;
        }
    }

    /// <summary>After <see cref="Resume()"/>: the output that the earlier shim had read and not logged.</summary>
    internal byte[] Unlogged(int number)
    {
        var part = parts[number];
        if (off || part.File is null)
            return [];
        var rest = new byte[part.Length - part.Done];
        var length = RandomAccess.Read(part.File, rest, part.Done);
        return rest[..length];
    }

    public void Dispose()
    {
        state?.Dispose();
        foreach (var part in parts)
            part.File?.Dispose();
    }

    private void Open(Part part, LogPosition log)
    {
        part.File = SpoolFile.Open(Path.Combine(directory, part.Name));
        if (state is not null)
            return;
        state = SpoolFile.Open(StatePath);
        WritePositions(log);
    }

    private void Resume(Part part, long done)
    {
        var path = Path.Combine(directory, part.Name);
        if (!File.Exists(path))
            return;
        part.File = SpoolFile.Open(path);
        part.Length = RandomAccess.GetLength(part.File);
        part.Done = done;
        if (part.Done > part.Length)
            part.Done = part.Length = 0;
        part.Dropped = part.Done;
    }

    /// <summary>
    /// Reads from a terminal, whose bytes cannot be moved within the kernel. If the shim is killed right after a read, the bytes of that
    /// read are lost.
    /// </summary>
    private int Copy(Part part, SafeFileHandle terminal, Span<byte> buffer)
    {
        var count = Fifo.Read(terminal, buffer);
        if (count <= 0)
            return count;
        try
        {
            RandomAccess.Write(part.File!, buffer[..count], part.Length);
            part.Length += count;
        }
        catch (IOException)
        {
            TurnOff();
        }
        return count;
    }

    private static void Fill(Part part, Span<byte> buffer)
    {
        while (!buffer.IsEmpty)
        {
            var count = RandomAccess.Read(part.File!, buffer, part.Length);
            if (count == 0)
                throw new InvalidOperationException($"{part.Name} is shorter than what was written into it.");
            part.Length += count;
            buffer = buffer[count..];
        }
    }

    /// <summary>Writes all positions at once within one page, so that a kill comes before or after the write, never in between.</summary>
    private void WritePositions(LogPosition log)
    {
        Span<byte> noted = stackalloc byte[StateSize];
        BinaryPrimitives.WriteInt64LittleEndian(noted, parts[0].Done);
        BinaryPrimitives.WriteInt64LittleEndian(noted[sizeof(long)..], parts[1].Done);
        BinaryPrimitives.WriteInt64LittleEndian(noted[(2 * sizeof(long))..], log.Size);
        BinaryPrimitives.WriteUInt64LittleEndian(noted[(3 * sizeof(long))..], log.Inode);
        RandomAccess.Write(state!, noted, 0);
    }

    private void TurnOff()
    {
        off = true;
        Dispose();
        // The position first: without it the next shim ignores the other files.
        File.Delete(StatePath);
        foreach (var part in parts)
            File.Delete(Path.Combine(directory, part.Name));
    }

    private sealed class Part(string name)
    {
        internal string Name { get; } = name;

        internal SafeFileHandle? File { get; set; }

        internal long Length { get; set; }

        /// <summary>The number of bytes that are in the log.</summary>
        internal long Done { get; set; }

        /// <summary>The number of bytes whose disk space was freed.</summary>
        internal long Dropped { get; set; }
    }
}

/// <summary>The source of a container's output: FIFOs or a terminal.</summary>
internal enum SpoolSource
{
    Fifos,
    Terminal,
}

/// <summary>A position in a log: the size and the inode number of the file.</summary>
internal readonly record struct LogPosition(long Size, ulong Inode);
