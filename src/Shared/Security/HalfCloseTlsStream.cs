using System.Buffers;
using System.Net.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Security;

/// <summary>
/// A TLS stream whose sending side can be closed during a read. Only one thread at a time may use OpenSSL's state. <see cref="SslStream"/>
/// separates reads from writes, but not from its shutdown: a shutdown during a read sometimes lost the last bytes from the other side, or
/// the end of its data. So this class interrupts the read, closes the sending side, and resumes the read.
/// </summary>
public sealed class HalfCloseTlsStream(SslStream inner) : AsyncForwardStream
{
    private readonly SemaphoreSlim readLock = new(1);
    private readonly CancellationTokenSource asked = new();
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int ends;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    /// <summary>
    /// Closes the sending side (close_notify); reading goes on. Nothing may be written during this call or after it. A second call has no
    /// effect.
    /// </summary>
    /// <exception cref="IOException">The other side has closed the connection.</exception>
    public async Task EndWritesAsync()
    {
        if (Interlocked.Exchange(ref ends, 1) != 0)
        {
            await ended.Task;
            return;
        }

        asked.Cancel();
        await readLock.WaitAsync();
        try
        {
            await inner.ShutdownAsync();
        }
        finally
        {
            readLock.Release();
            ended.SetResult();
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var interruptible = !asked.IsCancellationRequested;
            if (!interruptible)
                await ended.Task.WaitAsync(cancellationToken);
            await readLock.WaitAsync(cancellationToken);
            using var either = interruptible ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, asked.Token) : null;
            try
            {
                return await inner.ReadAsync(buffer, either?.Token ?? cancellationToken);
            }
            catch (OperationCanceledException) when (interruptible && asked.IsCancellationRequested
                && !cancellationToken.IsCancellationRequested)
            {
                // repeated once the sending side is closed; the stream keeps the bytes that had arrived
            }
            finally
            {
                readLock.Release();
            }
        }
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    /// <summary>Reads through a rented array: the read is asynchronous, and a span cannot outlive an await.</summary>
    public override int Read(Span<byte> buffer)
    {
        var rented = ArrayPool<byte>.Shared.Rent(buffer.Length);
        try
        {
            var count = Read(rented, 0, buffer.Length);
            rented.AsSpan(0, count).CopyTo(buffer);
            return count;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(buffer, cancellationToken);

    public override void Write(ReadOnlySpan<byte> buffer) => inner.Write(buffer);

    public override void Flush() => inner.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override async ValueTask DisposeAsync()
    {
        await inner.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
