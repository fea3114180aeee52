using System.Text;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Decodes the lines of one task without stored values, also where a value lies in two chunks of a long line.</summary>
internal sealed class MaskedLines(ValueMask mask)
{
    private readonly Dictionary<int, string> held = [];

    /// <param name="kind">See <see cref="LogLines.ReadAsync"/>.</param>
    internal string Decode(int kind, ReadOnlyMemory<byte> line)
    {
        var text = held.GetValueOrDefault(kind) + Encoding.UTF8.GetString(line.Span);
        (var shown, held[kind]) = line.Length < LogRecord.ChunkBytes ? (mask.Hide(text), "") : mask.HideInChunk(text);
        return shown;
    }
}
