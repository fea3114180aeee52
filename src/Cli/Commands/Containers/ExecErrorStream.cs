using System.Text;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>
/// Passes on the output of an exec to a terminal. The daemon sends a failure to start as the program's only output, as Docker does, so a
/// first write that is such an error is reworded.
/// </summary>
internal sealed class ExecErrorStream(Stream target) : Stream
{
    private bool hasWritten;

    public override bool CanRead => false;
    public override bool CanSeek => false;
    public override bool CanWrite => true;
    public override long Length => throw new NotSupportedException();
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer) => target.Write(Reword(buffer) is { } text ? text : buffer);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        target.WriteAsync(Reword(buffer.Span) is { } text ? new ReadOnlyMemory<byte>(text) : buffer, cancellationToken);

    public override void Flush() => target.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private byte[]? Reword(ReadOnlySpan<byte> bytes)
    {
        var isError = !hasWritten && bytes.StartsWith("OCI runtime exec failed: "u8) && bytes.EndsWith(": unknown\r\n"u8);
        hasWritten = true;
        return isError
            ? Encoding.UTF8.GetBytes($"Error: {ErrorText.Simplify(ControlCharacters.Escape(Encoding.UTF8.GetString(bytes[..^2])))}\r\n")
            : null;
    }
}
