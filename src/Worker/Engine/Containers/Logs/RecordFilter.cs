using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>
/// Finds the records of a log that cannot have a text, without parsing them: it searches a block of the file at a time. The parts of a
/// long line always pass, because the text may span two of them.
/// </summary>
internal sealed class RecordFilter(LogCodec codec, LogSearch search)
{
    private readonly byte[] literal = codec.FindLiteral(search.Text).ToArray();
    private readonly HashSet<string> openStreams = new(StringComparer.Ordinal);
    private byte[] folded = [];
    private int length;

    /// <summary>The offset of the next match in the block. After the last match, it is the block's length.</summary>
    private int next;

    internal void UseBlock(ReadOnlySpan<byte> block)
    {
        if (folded.Length < block.Length)
            folded = new byte[block.Length * 2];
        LogSearch.Fold(block, folded);
        length = block.Length;
        next = -1;
    }

    /// <param name="offset">That of the record in the block. It grows from call to call.</param>
    internal bool CanSkip(ReadOnlySpan<byte> record, int offset)
    {
        if (next < offset)
            next = folded.AsSpan(offset, length - offset).IndexOf(literal) is >= 0 and var found ? offset + found : length;
        return next >= offset + record.Length && openStreams.Count == 0 && codec.EndsLine(record);
    }

    /// <summary>Call it for each record that has passed.</summary>
    internal void Follow(LogRecord record)
    {
        if (record.Line.Span is [.., (byte)'\n'])
            openStreams.Remove(record.Stream);
        else
            openStreams.Add(record.Stream);
    }
}
