using System.Text;

namespace Orchestrator.Shared.Streams;

/// <summary>
/// Reads a user's file or stream into memory, up to a limit. It counts the bytes, because a pipe or a device has no length.
/// </summary>
public static class InputFile
{
    public const int MaxBytes = 16 << 20;

    private const int ChunkBytes = 16 << 10;

    /// <summary>It has a byte order mark, so that the reader keeps it for a file with that mark.</summary>
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <exception cref="IOException">The file cannot be read, or is longer than the limit.</exception>
    public static byte[] Read(string path, int maxBytes = MaxBytes)
    {
        using var file = File.OpenRead(path);
        return Read(file, path, maxBytes);
    }

    /// <param name="name">The stream's name in the error message.</param>
    /// <exception cref="IOException">The stream cannot be read, or is longer than the limit.</exception>
    public static byte[] Read(Stream source, string name, int maxBytes = MaxBytes) =>
        Checked(ReadUpTo(source, maxBytes + 1), name, maxBytes);

    /// <inheritdoc cref="Read(Stream, string, int)"/>
    public static async Task<byte[]> ReadAsync(Stream source, string name, int maxBytes, CancellationToken stop) =>
        Checked(await ReadUntilAsync(source, maxBytes, static _ => false, stop), name, maxBytes);

    /// <summary>Reads the first line, and does not wait for more.</summary>
    /// <exception cref="IOException">The stream cannot be read, or the line is longer than <see cref="MaxBytes"/>.</exception>
    public static async Task<string> ReadLineAsync(Stream source, string name, CancellationToken stop)
    {
        var bytes = await ReadUntilAsync(source, MaxBytes, static chunk => chunk.ContainsAny("\r\n"u8), stop);
        return Text(Checked(bytes, name, MaxBytes), name).Split(['\r', '\n'], 2)[0];
    }

    /// <summary>Reads a file as UTF-8, or in the encoding that its byte order mark names.</summary>
    /// <exception cref="IOException">The file cannot be read, is longer than <see cref="MaxBytes"/>, or is not text.</exception>
    public static string ReadText(string path) => Text(Read(path), path);

    /// <summary>The same for a stream.</summary>
    public static async Task<string> ReadTextAsync(Stream source, string name, CancellationToken stop) =>
        Text(await ReadAsync(source, name, MaxBytes, stop), name);

    /// <summary>Decodes UTF-8, or the encoding that the byte order mark names.</summary>
    /// <param name="name">The file's name in the error message.</param>
    /// <exception cref="IOException">The bytes are not text in that encoding.</exception>
    public static string Text(ReadOnlySpan<byte> bytes, string name)
    {
        using var reader = new StreamReader(new MemoryStream(bytes.ToArray()), StrictUtf8, detectEncodingFromByteOrderMarks: true);
        try
        {
            var text = reader.ReadToEnd();
            // After another mark the reader takes an encoding that replaces invalid bytes. UTF-16 without a mark reads as UTF-8 with NULs.
            var isExact = reader.CurrentEncoding is UTF8Encoding || bytes.EndsWith(reader.CurrentEncoding.GetBytes(text));
            return isExact && !text.Contains('\0') ? text : throw new IOException(NotText(name));
        }
        catch (DecoderFallbackException invalid)
        {
            throw new IOException(NotText(name), invalid);
        }
    }

    /// <summary>Reads to the end of the stream, or until it has <paramref name="count"/> bytes.</summary>
    public static byte[] ReadUpTo(Stream source, int count)
    {
        using var all = new MemoryStream();
        Span<byte> chunk = stackalloc byte[ChunkBytes];
        while (all.Length < count && source.Read(chunk[..Math.Min(ChunkBytes, count - (int)all.Length)]) is > 0 and var read)
            all.Write(chunk[..read]);
        return all.ToArray();
    }

    /// <summary>The error message that refuses a file for its length.</summary>
    public static string TooLong(string name, int maxBytes) =>
        $"{name} is longer than {(maxBytes % (1 << 20) == 0 ? $"{maxBytes >> 20} MiB" : $"{maxBytes >> 10} KiB")}";

    private static async Task<byte[]> ReadUntilAsync(
        Stream source, int maxBytes, Func<ReadOnlySpan<byte>, bool> isLast, CancellationToken stop)
    {
        using var all = new MemoryStream();
        var chunk = new byte[ChunkBytes];

        // A read of a terminal ignores its token, so Ctrl-C would wait for the next line. That read ends with the process.
        while (all.Length <= maxBytes && await source.ReadAsync(chunk, stop).AsTask().WaitAsync(stop) is > 0 and var count)
        {
            all.Write(chunk, 0, count);
            if (isLast(chunk.AsSpan(0, count)))
                break;
        }

        return all.ToArray();
    }

    private static byte[] Checked(byte[] bytes, string name, int maxBytes) =>
        bytes.Length <= maxBytes ? bytes : throw new IOException(TooLong(name, maxBytes));

    private static string NotText(string name) => $"{name} is not valid text: save it as UTF-8";
}
