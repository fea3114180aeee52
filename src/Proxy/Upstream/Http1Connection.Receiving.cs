using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;

namespace Orchestrator.Proxy.Upstream;

/// <summary>This part receives.</summary>
internal sealed partial class Http1Connection
{
    /// <summary>The size of the large buffer, and so the limit for a response's head and for its trailers.</summary>
    internal const int MaxHeadBytes = 64 << 10;

    private readonly ResponseParser parser = new();

    /// <summary>An idle connection has only this. The large buffer is borrowed when a read has filled this one.</summary>
    private readonly byte[] small = new byte[4 << 10];

    private byte[]? large;
    private int start;
    private int end;
    private ValueTask<int> readAhead;
    private bool hasReadAhead;
    private bool hasResponseBytes;
    private BodyState state;

    /// <summary>The bytes that are left of the body or of its chunk.</summary>
    private long remaining;

    private enum BodyState
    {
        Head,
        Length,
        UntilClose,
        ChunkSize,
        ChunkData,
        ChunkEnd,
        Trailers,
        Complete,
    }

    /// <summary>For a connection in the pool: the task has neither closed it nor sent anything.</summary>
    internal bool IsUsable => !readAhead.IsCompleted;

    /// <summary>The same, but it asks the kernel.</summary>
    internal bool IsCertainlyOpen => !socket.HasInput && IsUsable;

    /// <inheritdoc cref="ResponseParser.Upgrade"/>
    internal string? Upgrade => parser.Upgrade;

    private byte[] Input => large ?? small;

    private ReadOnlySpan<byte> Buffered => Input.AsSpan(start..end);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal override async ValueTask<int> ReadHeadAsync(HttpResponse response)
    {
        int length;
        while ((length = FindHead()) == 0)
        {
            if (!Commit(await ReadAsync()))
                throw hasResponseBytes ? new InvalidResponseException() : socket.DescribeClose();
        }

        var status = parser.ParseHead(Take(length).Span, response);
        if (status is >= 200 or 101)
            BeginBody(status, response);
        return status;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal override async ValueTask<ReadOnlyMemory<byte>> ReceiveAsync()
    {
        ReadOnlyMemory<byte> part;
        while ((part = TakePart()).IsEmpty && state != BodyState.Complete)
        {
            if (!Commit(await ReadAsync()))
                return state == BodyState.UntilClose ? default : throw new EndOfStreamException();
        }

        return part;
    }

    private int FindHead()
    {
        ResponseParser.CheckStart(Buffered);
        return ResponseParser.FindEnd(Buffered);
    }

    /// <summary>
    /// A status without a body may come with one all the same. The client gets none, and the connection is not used again.
    /// </summary>
    private void BeginBody(int status, HttpResponse response)
    {
        var isDeclared = parser.IsChunked || parser.Length > 0;
        HasBody = !isHeadRequest && status is not (101 or 204 or 205 or 304) && parser.Length != 0;
        (state, remaining) = status == 101 || (status is 204 or 205 && isDeclared) || (status == 205 && parser.Length is null)
            ? (BodyState.UntilClose, 0)
            : !HasBody ? (BodyState.Complete, 0)
            : parser.Length is { } length ? (BodyState.Length, length)
            : (parser.IsChunked ? BodyState.ChunkSize : BodyState.UntilClose, 0L);
        response.ContentLength = status is 101 or 204 or 205 ? null : parser.Length;
    }

    /// <summary>Empty if more bytes are needed, or if the body is complete.</summary>
    private ReadOnlyMemory<byte> TakePart()
    {
        while (start < end)
        {
            switch (state)
            {
                case BodyState.UntilClose:
                    return Take(end - start);
                case BodyState.Length or BodyState.ChunkData:
                    var part = Take((int)Math.Min(remaining, end - start));
                    if ((remaining -= part.Length) == 0)
                        state = state == BodyState.Length ? BodyState.Complete : BodyState.ChunkEnd;
                    return part;
                case BodyState.ChunkSize or BodyState.ChunkEnd when Buffered.IndexOf((byte)'\n') is >= 0 and var length:
                    ReadChunkLine(Take(length + 1).Span.TrimEnd(" \t\r\n"u8));
                    break;
                case BodyState.Trailers when ResponseParser.FindEnd(Buffered) is > 0 and var length:
                    (Trailers, state) = (parser.ParseTrailers(Take(length).Span), BodyState.Complete);
                    break;
                default:
                    return default;
            }
        }

        return default;
    }

    private void ReadChunkLine(ReadOnlySpan<byte> line)
    {
        if (state == BodyState.ChunkEnd)
            state = line.IsEmpty ? BodyState.ChunkSize : throw new InvalidResponseException();
        else if (Utf8Parser.TryParse(line, out remaining, out var digits, 'x') && remaining >= 0
            && line[digits..].TrimStart(" \t"u8) is [] or [(byte)';', ..])
            state = remaining == 0 ? BodyState.Trailers : BodyState.ChunkData;
        else
            throw new InvalidResponseException();
    }

    private ReadOnlyMemory<byte> Take(int count)
    {
        start += count;
        return Input.AsMemory(start - count, count);
    }

    private ValueTask<int> ReadAsync()
    {
        var reading = hasReadAhead ? readAhead : stream.ReadAsync(MakeSpace(), CancellationToken.None);
        (hasReadAhead, readAhead) = (false, default);
        return reading;
    }

    /// <summary>Adds the bytes of a read to the buffer. False: the task has closed the connection.</summary>
    private bool Commit(int count)
    {
        end += count;
        hasResponseBytes |= count > 0;
        return count > 0;
    }

    /// <summary>A stream that has become slow gives the large buffer back.</summary>
    private Memory<byte> MakeSpace()
    {
        if (end - start == MaxHeadBytes)
            throw new InvalidResponseException();
        if (start == end && end < small.Length)
        {
            Shrink();
            return small;
        }

        var target = large ?? (end == small.Length ? ArrayPool<byte>.Shared.Rent(MaxHeadBytes) : null);
        Buffered.CopyTo(target ?? small);
        (large, start, end) = (target, 0, end - start);
        return Input.AsMemory(end, Math.Min(Input.Length, MaxHeadBytes) - end);
    }

    private void Shrink()
    {
        if (large is not null)
            ArrayPool<byte>.Shared.Return(large);
        (large, start, end) = (null, 0, 0);
    }
}
