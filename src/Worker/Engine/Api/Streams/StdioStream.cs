using System.Buffers;
using System.Buffers.Binary;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Worker.Engine.Api.Streams;

/// <summary>The reason why a client's session at a program's stdio ended.</summary>
internal enum StdioEndReason
{
    /// <summary>The program's output has ended.</summary>
    Ended,

    /// <summary>The client closed its input, and the program's input stays open.</summary>
    InputClosed,

    /// <summary>The detach keys were pressed.</summary>
    Detached,

    /// <summary>The connection broke, or the daemon stops.</summary>
    Aborted,
}

/// <summary>A program's streams and how they are shown to a client.</summary>
internal sealed record Stdio
{
    /// <summary>Null: the client's input is read and discarded.</summary>
    public Stream? Input { get; init; }

    public Stream? Output { get; init; }
    public Stream? Error { get; init; }

    /// <summary>
    /// The client did not ask for the output. It is still read, but not sent: unread output would pile up, and its end shows that the
    /// program ended.
    /// </summary>
    public bool HidesOutput { get; init; }

    public bool HidesError { get; init; }

    /// <summary>Plain bytes, as for a terminal, or frames that say whether they hold stdout or stderr.</summary>
    public required LogFraming Framing { get; init; }

    /// <summary>The keys in the client's input that end the session; null: every key goes to the program.</summary>
    public DetachKeys? Keys { get; init; }

    /// <summary>Closes the program's input when the client's input ends. Null: the session ends instead, as with Docker.</summary>
    public Func<Task>? CloseInput { get; init; }

    /// <summary>
    /// Completes when the program ends; its streams then have <see cref="StdioStream.OutputGrace"/> to end as well. Null: only the streams'
    /// end counts.
    /// </summary>
    public Task? ProgramEnded { get; init; }
}

/// <summary>Copies bytes in both directions between a client's connection and a program's stdio.</summary>
internal sealed class StdioStream(HijackedConnection client, Stdio program, TimeProvider time) : IDisposable
{
    /// <summary>The time for which output is still read after the program has ended. Its children may keep the output open.</summary>
    internal static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(2);

    private const int ChunkSize = 32 << 10;
    private const int HeaderSize = 8;

    private readonly SemaphoreSlim writing = new(1);

    /// <summary>Returns when both directions have ended, or the client has left. The program's streams stay open.</summary>
    internal async Task<StdioEndReason> RunAsync()
    {
        await ResponseHead.WaitUntilReadAsync(client, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(client.Stopping);
        var outputs = CopyOutputsAsync(over.Token);
        var input = CopyInputAsync(over.Token);
        var end = StdioEndReason.Ended;
        if (await Task.WhenAny(outputs, input) == input)
        {
            end = await input;
            if (end == StdioEndReason.Ended) // the client has sent all its input but still reads output
                end = await outputs;
        }
        else
        {
            end = await outputs;
        }

        End(over);
        await Task.WhenAll(outputs, input);
        return client.Stopping.IsCancellationRequested ? StdioEndReason.Aborted : end;
    }

    public void Dispose() => writing.Dispose();

    /// <summary>Cancels on this thread, so that both directions are awake when it returns.</summary>
    private void End(CancellationTokenSource over)
    {
        over.Cancel();
        client.Input.CancelPendingRead();
    }

    private async Task<StdioEndReason> CopyOutputsAsync(CancellationToken stop)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var copies = Task.WhenAll(CopyOutputAsync(program.Output, 1, program.HidesOutput, late.Token),
            CopyOutputAsync(program.Error, 2, program.HidesError, late.Token));
        try
        {
            if (program.ProgramEnded is { } ended)
            {
                await ended.WaitAsync(stop);
                if (!copies.IsCompleted && await Task.WhenAny(copies, Task.Delay(OutputGrace, time, stop)) != copies)
                    await late.CancelAsync();
            }

            var ends = await copies;
            return ends.Contains(StdioEndReason.Aborted) ? StdioEndReason.Aborted : StdioEndReason.Ended;
        }
        catch (OperationCanceledException)
        {
            await copies; // a stream allows one reader at a time, and the next session may start at once
            return StdioEndReason.Aborted;
        }
    }

    private async Task<StdioEndReason> CopyOutputAsync(Stream? from, byte kind, bool hidden, CancellationToken stop)
    {
        if (from is null)
            return StdioEndReason.Ended;
        var header = program.Framing == LogFraming.Multiplexed ? HeaderSize : 0;
        var chunk = ArrayPool<byte>.Shared.Rent(header + ChunkSize);
        var first = true;
        try
        {
            while (true)
            {
                var count = await from.ReadAsync(chunk.AsMemory(header, ChunkSize), stop);
                if (count == 0)
                    return StdioEndReason.Ended;
                if (hidden)
                    continue;
                if (header > 0)
                {
                    chunk.AsSpan(0, 4).Clear();
                    chunk[0] = kind;
                    BinaryPrimitives.WriteInt32BigEndian(chunk.AsSpan(4), count);
                }

                if (!await SendAsync(chunk.AsMemory(0, header + count), stop))
                    return StdioEndReason.Aborted;
                if (first)
                    await Task.Yield(); // leave the caller's thread: a program may write for a long time
                first = false;
            }
        }
        catch (OperationCanceledException)
        {
            return StdioEndReason.Ended;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return StdioEndReason.Ended; // a terminal ends this way, and so does a session whose runtime has gone
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
        }
    }

    private async Task<bool> SendAsync(ReadOnlyMemory<byte> chunk, CancellationToken stop)
    {
        await writing.WaitAsync(stop);
        try
        {
            return !(await client.Output.WriteAsync(chunk, stop)).IsCompleted;
        }
        finally
        {
            writing.Release();
        }
    }

    /// <summary>Returns <see cref="StdioEndReason.Ended"/> when the client has sent all its input but may still read output.</summary>
    private async Task<StdioEndReason> CopyInputAsync(CancellationToken stop)
    {
        var typed = new ArrayBufferWriter<byte>();
        try
        {
            while (true)
            {
                var read = await client.Input.ReadAsync(stop);
                if (read.IsCanceled)
                    return StdioEndReason.Ended;
                var left = Scan(read.Buffer, typed);
                client.Input.AdvanceTo(read.Buffer.End);
                if (!await WriteAsync(typed, stop))
                    return await DropRestAsync(stop);
                if (left)
                    return StdioEndReason.Detached;
                if (!read.IsCompleted)
                    continue;
                if (program.Input is null)
                    return StdioEndReason.Ended;
                if (program.CloseInput is null)
                    return StdioEndReason.InputClosed;
                await program.CloseInput();
                return StdioEndReason.Ended;
            }
        }
        catch (OperationCanceledException)
        {
            return StdioEndReason.Ended;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return StdioEndReason.Aborted; // the client's connection was reset
        }
    }

    private bool Scan(ReadOnlySequence<byte> bytes, ArrayBufferWriter<byte> typed)
    {
        if (program.Input is null)
            return false;
        foreach (var chunk in bytes)
        {
            if (program.Keys is not { } keys)
                typed.Write(chunk.Span);
            else if (keys.Take(chunk.Span, typed))
                return true;
        }

        return false;
    }

    /// <summary>Returns false when the program has closed its input.</summary>
    private async Task<bool> WriteAsync(ArrayBufferWriter<byte> typed, CancellationToken stop)
    {
        if (typed.WrittenCount == 0)
            return true;
        try
        {
            await program.Input!.WriteAsync(typed.WrittenMemory, stop);
            await program.Input.FlushAsync(stop);
            typed.ResetWrittenCount();
            return true;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>
    /// Discards the rest of the client's input, because the program has closed its own. The session then ends with the program's output.
    /// </summary>
    private async Task<StdioEndReason> DropRestAsync(CancellationToken stop)
    {
        while (true)
        {
            var read = await client.Input.ReadAsync(stop);
            client.Input.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted || read.IsCanceled)
                return StdioEndReason.Ended;
        }
    }
}
