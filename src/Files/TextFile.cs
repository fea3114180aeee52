using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Orchestrator.Files;

/// <summary>A file is not text in an encoding that orch reads. Lines and columns count from 1.</summary>
public sealed class TextFileException(int line, int column, string message) : Exception(message)
{
    public int Line { get; } = line;

    public int Column { get; } = column;
}

/// <summary>
/// Decodes a file as UTF-8, or as UTF-16 or UTF-32 if its byte order mark or first character shows that (yaml.org/spec/1.2.2, 5.2). Any
/// other encoding is refused, because a wrong guess would silently replace letters.
/// </summary>
public static class TextFile
{
    // From 0x80 to 0x9F; from 0xA0 on the bytes are the same as in Unicode.
    private const string Windows1252 = "€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008dŽ\u008f\u0090‘’“”•–—˜™š›œ\u009džŸ";

    /// <exception cref="TextFileException">The bytes are not text.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes) => Decode(bytes, isIgnored: static _ => false);

    /// <summary>The same, but lines that begin with <c>#</c> may have bytes that are not UTF-8, which become U+FFFD.</summary>
    /// <exception cref="TextFileException">The bytes are not text.</exception>
    public static string DecodeWithComments(ReadOnlySpan<byte> bytes) =>
        Decode(bytes, isIgnored: static line => line.TrimStart(" \t"u8) is [(byte)'#', ..]);

    /// <summary>Whether a file's first bytes are UTF-16 or UTF-32 text that begins with a letter, a comment or white space.</summary>
    public static bool IsWide(ReadOnlySpan<byte> head)
    {
        var (wide, mark) = Detect(head);
        return wide?.GetString(head[mark..]) is [var first, ..] text && !text.Contains('\0')
            && (char.IsAsciiLetter(first) || first == '#' || char.IsWhiteSpace(first));
    }

    private static string Decode(ReadOnlySpan<byte> bytes, Func<ReadOnlySpan<byte>, bool> isIgnored)
    {
        var (wide, mark) = Detect(bytes);
        var text = wide is null ? Narrow(bytes[mark..], isIgnored) : Wide(bytes[mark..], wide);
        return text.IndexOf('\0') is >= 0 and var zero ? throw After(text[..zero], "a NUL character: this is not a text file") : text;
    }

    /// <summary>
    /// The encoding, with null for UTF-8, and the length of the byte order mark. Without a mark the zeros beside the first character, which
    /// is ASCII, show the encoding.
    /// </summary>
    private static (Encoding? Wide, int Mark) Detect(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xEF, 0xBB, 0xBF, ..] => (null, 3),
        [0xFF, 0xFE, 0, 0, ..] => (new UTF32Encoding(bigEndian: false, byteOrderMark: false), 4),
        [0, 0, 0xFE, 0xFF, ..] => (new UTF32Encoding(bigEndian: true, byteOrderMark: false), 4),
        [0xFF, 0xFE, ..] => (new UnicodeEncoding(bigEndian: false, byteOrderMark: false), 2),
        [0xFE, 0xFF, ..] => (new UnicodeEncoding(bigEndian: true, byteOrderMark: false), 2),
        [0, 0, 0, not 0, ..] => (new UTF32Encoding(bigEndian: true, byteOrderMark: false), 0),
        [not 0, 0, 0, 0, ..] => (new UTF32Encoding(bigEndian: false, byteOrderMark: false), 0),
        [0, not 0, ..] => (new UnicodeEncoding(bigEndian: true, byteOrderMark: false), 0),
        [not 0, 0, ..] => (new UnicodeEncoding(bigEndian: false, byteOrderMark: false), 0),
        _ => (null, 0),
    };

    private static string Narrow(ReadOnlySpan<byte> bytes, Func<ReadOnlySpan<byte>, bool> isIgnored)
    {
        if (!Utf8.IsValid(bytes))
        {
            foreach (var line in bytes.SplitAny("\r\n"u8))
            {
                if (!Utf8.IsValid(bytes[line]) && !isIgnored(bytes[line]))
                    throw NotUtf8(bytes, line.Start.Value);
            }
        }

        return Encoding.UTF8.GetString(bytes);
    }

    /// <param name="at">The offset at which the search for the first wrong byte begins.</param>
    private static TextFileException NotUtf8(ReadOnlySpan<byte> bytes, int at)
    {
        while (Rune.DecodeFromUtf8(bytes[at..], out _, out var length) == OperationStatus.Done)
            at += length;
        var wrong = bytes[at];
        var run = bytes[at..].IndexOfAnyInRange((byte)0, (byte)0x7F);
        return After(Encoding.UTF8.GetString(bytes[..at]), run is < 0 or > 2
            ? $"the byte 0x{wrong:X2} is not UTF-8; the file's encoding is probably an older one such as Windows-1251, GB18030 or Shift_JIS: save the file as UTF-8"
            : $"the byte 0x{wrong:X2} is not UTF-8; in Windows-1252, probably the file's encoding, it is '{(wrong < 0xA0 ? Windows1252[wrong - 0x80] : (char)wrong)}': save the file as UTF-8");
    }

    private static string Wide(ReadOnlySpan<byte> bytes, Encoding encoding)
    {
        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        try
        {
            return strict.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            var text = encoding.GetString(bytes);
            throw After(text[..Math.Max(text.IndexOf('\uFFFD'), 0)],
                $"the file is cut off or damaged: this is not valid {encoding.WebName.ToUpperInvariant()}");
        }
    }

    private static TextFileException After(string before, string message)
    {
        var lines = before.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        return new(lines.AsSpan().Count('\n') + 1, lines.Length - lines.LastIndexOf('\n'), message);
    }
}
