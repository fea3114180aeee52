using System.Buffers.Binary;
using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Client;

/// <summary>
/// Splits the Engine API's combined stream into stdout and stderr. Each frame has a header of 8 bytes: kind, three zeros, length.
/// </summary>
internal static class LogDemultiplexer
{
    /// <summary>No daemon writes longer frames. A greater length means that the stream is not framed.</summary>
    private const int MaxFrameLength = 16 << 20;

    /// <summary>
    /// The kind of a frame with an error message, which the daemon sends if something fails after the response has begun.
    /// </summary>
    private const byte Error = 3;

    /// <summary>Writes every frame to its output. Blocks the caller's thread.</summary>
    internal static void Copy(Stream from, Stream output, Stream error)
    {
        Span<byte> header = stackalloc byte[8];
        var body = new byte[4096];
        while (true)
        {
            var read = from.ReadAtLeast(header, header.Length, throwOnEndOfStream: false);
            if (read == 0)
                return;
            if (read < header.Length)
                throw new InvalidDataException("the log stream ends within a header");
            var length = Length(header);
            if (length > body.Length)
                body = new byte[length];
            from.ReadExactly(body.AsSpan(0, length));
            if (header[0] == Error)
                throw Broken(body.AsSpan(0, length));
            (header[0] == 2 ? error : output).Write(body.AsSpan(0, length));
        }
    }

    /// <summary>Passes on every frame with its kind: 2 is stderr, and those of <see cref="LogFrames"/> come only on request.</summary>
    internal static async Task CopyAsync(Stream from, Func<int, ReadOnlyMemory<byte>, Task> take, CancellationToken stop)
    {
        var header = new byte[8];
        var body = new byte[4096];
        while (true)
        {
            var read = await from.ReadAtLeastAsync(header, header.Length, throwOnEndOfStream: false, stop);
            if (read == 0)
                return;
            if (read < header.Length)
                throw new InvalidDataException("the log stream ends within a header");
            var length = Length(header);
            if (length > body.Length)
                body = new byte[length];
            await from.ReadExactlyAsync(body.AsMemory(0, length), stop);
            if (header[0] == Error)
                throw Broken(body.AsSpan(0, length));
            await take(header[0], body.AsMemory(0, length));
        }
    }

    private static EngineException Broken(ReadOnlySpan<byte> words) =>
        new(500, $"error from daemon in stream: {System.Text.Encoding.UTF8.GetString(words).TrimEnd()}", []);

    private static int Length(ReadOnlySpan<byte> header)
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(header[4..]);
        return header[0] > LogFrames.ScopeKind || length is < 0 or > MaxFrameLength
            ? throw new InvalidDataException("the log stream is not framed as stdout and stderr")
            : length;
    }
}
