using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>Finds a text in lines. It is no pattern, and the case of the letters A to Z does not matter. One caller at a time.</summary>
public sealed class LogSearch
{
    public const int MaxLength = 1000;
    public const int MaxContext = 1000;

    private readonly byte[] text;
    private byte[] folded = [];

    public LogSearch(string wanted)
    {
        text = Encoding.UTF8.GetBytes(wanted);
        Fold(text, text);
    }

    /// <summary>The text in lower case.</summary>
    public ReadOnlySpan<byte> Text => text;

    /// <summary>Copies the bytes, with A to Z in lower case. The framework's method stops at the first byte that is not ASCII.</summary>
    public static void Fold(ReadOnlySpan<byte> from, Span<byte> to)
    {
        var source = MemoryMarshal.Cast<byte, Vector<byte>>(from);
        var target = MemoryMarshal.Cast<byte, Vector<byte>>(to);
        for (var i = 0; i < source.Length; i++)
        {
            var isUpper = Vector.LessThan(source[i] - new Vector<byte>((byte)'A'), new Vector<byte>(26));
            target[i] = source[i] | (isUpper & new Vector<byte>(0x20));
        }

        for (var i = source.Length * Vector<byte>.Count; i < from.Length; i++)
            to[i] = char.IsAsciiLetterUpper((char)from[i]) ? (byte)(from[i] | 0x20) : from[i];
    }

    public bool IsIn(ReadOnlySpan<byte> line)
    {
        if (folded.Length < line.Length)
            folded = new byte[line.Length * 2];
        Fold(line, folded);
        return folded.AsSpan(0, line.Length).IndexOf(text) >= 0;
    }
}
