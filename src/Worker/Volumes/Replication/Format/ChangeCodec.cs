using System.Buffers;

namespace Orchestrator.Worker.Volumes.Replication.Format;

/// <summary>Encodes a pass for the stream, the sender's spool and the receiver's redo log.</summary>
internal sealed class ChangeCodec(ChunkWriter output) : IChangeSink
{
    internal const int MaxWriteBytes = 512 << 10;

    private enum Code
    {
        End,
        Keep,
        Remove,
        Begin,
        Write,
        Punch,
    }

    /// <summary>Passes the end of a pass without changes; otherwise it reads nothing.</summary>
    internal static bool TrySkipEmpty(ChunkReader input) => input.PeekByte() == (byte)Code.End && ReadCode(input) == Code.End;

    /// <summary>Decodes one pass. The sink gets only valid names, and only blocks within their file.</summary>
    internal static void Replay(ChunkReader input, IChangeSink sink)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(MaxWriteBytes);
        try
        {
            while (ReadCode(input) is var code and not Code.End)
            {
                switch (code)
                {
                    case Code.Keep:
                        sink.Keep(TreeEntry.ReadPath(input), input.ReadNumber(long.MaxValue));
                        break;
                    case Code.Remove:
                        var (depth, name) = ((int)input.ReadNumber(int.MaxValue), input.ReadText());
                        sink.Remove(depth, depth > 0 && TreeEntry.IsName(name) ? name : throw input.Invalid("a name is not allowed"));
                        break;
                    case Code.Begin:
                        ReplayEntry(input, sink, buffer);
                        break;
                    default:
                        throw input.Invalid("blocks belong to no file");
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    public void Keep(string path, long number)
    {
        output.WriteNumber((long)Code.Keep);
        output.WriteText(path);
        output.WriteNumber(number);
    }

    public void Remove(int depth, string name)
    {
        output.WriteNumber((long)Code.Remove);
        output.WriteNumber(depth);
        output.WriteText(name);
    }

    public void Begin(TreeChange change)
    {
        output.WriteNumber((long)Code.Begin);
        output.WriteNumber((long)change.Origin);
        change.Entry.Write(output);
        output.WriteTimespec(change.Accessed);
        output.WriteNumber(change.Kept);
    }

    public void Write(long block, ReadOnlySpan<byte> data)
    {
        output.WriteNumber((long)Code.Write);
        output.WriteNumber(block);
        output.WriteBytes(data);
    }

    public void Punch(long block, long count)
    {
        output.WriteNumber((long)Code.Punch);
        output.WriteNumber(block);
        output.WriteNumber(count);
    }

    public void End() => output.WriteNumber((long)Code.End);

    internal void EndPass() => End();

    private static Code ReadCode(ChunkReader input) => (Code)input.ReadNumber((long)Code.Punch);

    private static void ReplayEntry(ChunkReader input, IChangeSink sink, byte[] buffer)
    {
        var origin = (ChangeOrigin)input.ReadNumber((long)ChangeOrigin.Kept);
        var entry = TreeEntry.Read(input) ?? throw input.Invalid("a change has no entry");
        sink.Begin(new(origin, entry, input.ReadTimespec(), input.ReadNumber(long.MaxValue)));
        var (next, blocks) = (0L, BlockList.Count(entry.Size));
        while (ReadCode(input) is var code and not Code.End)
        {
            var block = input.ReadNumber(blocks - 1);
            if (block < next || code is not (Code.Write or Code.Punch))
                throw input.Invalid("blocks are out of order");
            var rest = entry.Size - (block * BlockList.BlockBytes);
            var count = input.ReadNumber(code == Code.Punch ? blocks - block : Math.Min(rest, MaxWriteBytes));
            if (count == 0 || (code == Code.Write && count != rest && count % BlockList.BlockBytes != 0))
                throw input.Invalid("a block is incomplete");
            if (code == Code.Punch)
            {
                sink.Punch(block, count);
                next = block + count;
            }
            else
            {
                input.Read(buffer.AsSpan(0, (int)count));
                sink.Write(block, buffer.AsSpan(0, (int)count));
                next = block + BlockList.Count(count);
            }
        }

        sink.End();
    }
}
