using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Orchestrator.Shared.Streams;

/// <summary>
/// File names as strings. On Linux a name is any bytes, and most are UTF-8. Each byte that is not becomes a lone surrogate from U+DC80 to
/// U+DCFF, so that the string leads back to the same bytes. <c>System.IO</c> replaces such characters and then misses the file: names from
/// a container go through <c>FileOps</c> and <c>FileTree</c>.
/// </summary>
public static class FileNames
{
    private const int Escape = 0xdc00;

    public static string Read(ReadOnlySpan<byte> name)
    {
        if (Utf8.IsValid(name))
            return Encoding.UTF8.GetString(name);
        var text = new StringBuilder(name.Length);
        while (!name.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(name, out var rune, out var length) == OperationStatus.Done)
            {
                text.Append(rune.ToString());
            }
            else
            {
                text.Append((char)(Escape + name[0]));
                length = 1;
            }
            name = name[length..];
        }
        return text.ToString();
    }

    public static byte[] Bytes(string name)
    {
        var bytes = new byte[GetMaxByteCount(name)];
        return bytes[..Write(name, bytes)];
    }

    public static int GetMaxByteCount(string name) => name.Length * 3;

    /// <summary>Returns the number of bytes.</summary>
    /// <param name="into">As long as <see cref="GetMaxByteCount"/> says.</param>
    public static int Write(ReadOnlySpan<char> name, Span<byte> into)
    {
        for (var length = 0; ;)
        {
            var status = Utf8.FromUtf16(name, into[length..], out var read, out var written, replaceInvalidSequences: false);
            length += written;
            if (status == OperationStatus.Done)
                return length;
            if (status != OperationStatus.InvalidData)
                throw new ArgumentException($"{into.Length} bytes are too few for a name", nameof(into));
            if (name[read] is >= (char)(Escape + 0x80) and <= (char)(Escape + 0xff) and var escaped)
                into[length++] = (byte)escaped;
            else
                length += Encoding.UTF8.GetBytes("\ufffd", into[length..]);
            name = name[(read + 1)..];
        }
    }
}
