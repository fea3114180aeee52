using System.Buffers;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>
/// Prints a log in blocks, because a write for each line takes longer than all the rest. The lines of both streams keep their order. The
/// caller flushes before it waits for more lines, and before it prints anything else.
/// </summary>
internal sealed class LogOutput(Stream output, Stream error) : IDisposable
{
    private const int BlockBytes = 64 << 10;

    private readonly ArrayBufferWriter<byte> block = new();
    private bool isError;

    /// <param name="kind">2 is stderr, and the others are stdout.</param>
    internal void Write(int kind, ReadOnlySpan<byte> text)
    {
        var changesStream = isError != (kind == 2);
        if (changesStream || block.WrittenCount >= BlockBytes)
            Flush();
        isError = kind == 2;
        block.Write(text);
    }

    /// <summary>A block whose write fails is not written again.</summary>
    internal void Flush()
    {
        var written = block.WrittenSpan;
        block.ResetWrittenCount();
        if (!written.IsEmpty)
            (isError ? error : output).Write(written);
    }

    public void Dispose() => Flush();
}
