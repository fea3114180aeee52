using System.Collections.Immutable;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Wire;

/// <summary>The bytes of a unix socket, and the open files that came with them, in order. One reader and one writer at a time.</summary>
/// <remarks>Does not use the base classes of Shared, so that the shim's process does not have to load that assembly.</remarks>
public sealed class ShimStream(Socket socket) : Stream
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(200);

    private readonly Queue<SafeFileHandle> files = new();

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Returns the oldest files that came with the bytes read so far.</summary>
    public ImmutableArray<SafeFileHandle> TakeFiles(int count)
    {
        if (count > files.Count)
            throw new InvalidDataException($"A frame on the shim's socket announced {count} open files, but {files.Count} came.");
        var taken = ImmutableArray.CreateBuilder<SafeFileHandle>(count);
        for (var i = 0; i < count; i++)
            taken.Add(files.Dequeue());
        return taken.MoveToImmutable();
    }

    /// <summary>Blocks the thread until data comes, the other end closes, or <see cref="ShutdownRead"/> is called.</summary>
    public override int Read(Span<byte> buffer)
    {
        if (buffer.IsEmpty)
            return 0;
        try
        {
            while (true)
            {
                var count = DescriptorSocket.Receive(socket.SafeHandle, buffer, files);
                if (count >= 0)
                    return count;
                socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            }
        }
        catch (Exception error) when (error is SocketException or LinuxException)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>Ends reading on this side, including a read that is in progress. Writing still works.</summary>
    public void ShutdownRead()
    {
        try
        {
            socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // the connection has already ended
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            while (!buffer.IsEmpty)
                buffer = buffer[await socket.SendAsync(buffer, SocketFlags.None, cancellationToken)..];
        }
        catch (SocketException error)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>
    /// Sends as many bytes as the other end accepts at once, and the files with the first of them. Returns the number of bytes.
    /// </summary>
    /// <exception cref="IOException">The other end has disconnected.</exception>
    public int TryWrite(ReadOnlySpan<byte> buffer, ImmutableArray<SafeFileHandle> with)
    {
        try
        {
            return Math.Max(DescriptorSocket.Send(socket.SafeHandle, buffer, with.AsSpan()), 0);
        }
        catch (Exception error) when (error is LinuxException or ObjectDisposedException)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>Sends the files with the first of the bytes.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, ImmutableArray<SafeFileHandle> with, CancellationToken stop)
    {
        if (!with.IsEmpty)
        {
            int sent;
            while ((sent = DescriptorSocket.Send(socket.SafeHandle, buffer.Span, with.AsSpan())) < 0)
            {
                stop.ThrowIfCancellationRequested();
                // This only happens when the other end has not read 200 KB. .NET cannot wait for buffer space asynchronously without
                // sending.
                socket.Poll(PollTimeout, SelectMode.SelectWrite);
            }
            buffer = buffer[sent..];
        }
        await WriteAsync(buffer, stop);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
        // nothing is buffered
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            socket.Dispose();
            while (files.TryDequeue(out var file))
                file.Dispose();
        }
        base.Dispose(disposing);
    }
}
