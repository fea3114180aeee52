using System.IO.Compression;
using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Proxy.Responses;

/// <summary>Writes the body of a task's response to the client. An exchange uses it for one response after the other.</summary>
/// <remarks>It writes the chunks of HTTP/1.1 itself, because Kestrel's own end with no place for trailers.</remarks>
internal sealed class ResponseWriter(Exchange exchange, CompressionBudget budget) : IDisposable
{
    private Stream? compressor;
    private bool isChunked;
    private bool isAbandoned;

    /// <summary>The bytes of the task that were written since the last flush.</summary>
    internal int Unflushed { get; private set; }

    private HttpResponse Response { get; } = exchange.Http.Response;

    internal ResponseWriter Begin(bool hasBody)
    {
        (Unflushed, isChunked, isAbandoned) = (0, false, false);
        if (exchange.Route!.Spec.Compress && Response.StatusCode == StatusCodes.Status304NotModified)
            ResponseCompression.AddVary(Response.Headers);
        if (!hasBody)
            return this;
        if (exchange.Route.Spec is { Compress: true, CompressTypes: var types })
            compressor = ResponseCompression.Begin(Response, exchange.AcceptedCodings, types, new CompressedOutput(this), budget);
        isChunked = HttpProtocol.IsHttp11(exchange.Protocol)
            && (Response.ContentLength is null || Response.Headers.Trailer.Count > 0);
        if (isChunked)
            (Response.ContentLength, Response.Headers.TransferEncoding) = (null, "chunked");
        return this;
    }

    /// <summary>Copies the part, and waits for nothing but Kestrel's callbacks at the response's start.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    internal async ValueTask WriteAsync(ReadOnlyMemory<byte> part)
    {
        await Response.StartAsync(CancellationToken.None);
        Unflushed += part.Length;
        if (compressor is not null)
            compressor.Write(part.Span);
        else
            Frame(part.Span);
    }

    /// <summary>False if the client has left.</summary>
    /// <param name="endsBlock">The client has to be able to decompress all that was written, because more may take long.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<bool> FlushAsync(bool endsBlock)
    {
        try
        {
            await Response.StartAsync(CancellationToken.None);
            if (endsBlock)
                compressor?.Flush();
            Unflushed = 0;
            return !(await Response.BodyWriter.FlushAsync(CancellationToken.None)).IsCompleted;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <inheritdoc cref="FlushAsync"/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<bool> EndAsync(IHeaderDictionary? trailers)
    {
        if (compressor is not null || isChunked)
            await Response.StartAsync(CancellationToken.None);
        var isGzip = compressor is GZipStream;
        EndCompression();
        if (isGzip && exchange.SentBytes == 0)
            Frame(ResponseCompression.EmptyGzip);
        if (isChunked)
            WriteLastChunk(Response.BodyWriter, trailers);
        else if (trailers is not null)
            AddTrailers(trailers);

        // Kestrel sends the rest of an HTTP/2 response together with the end of its stream.
        return HttpProtocol.IsHttp2(exchange.Protocol) || !Response.HasStarted || await FlushAsync(endsBlock: false);
    }

    /// <summary>A response that was cut gets no end of its compressed data.</summary>
    public void Dispose()
    {
        isAbandoned = true;
        EndCompression();
    }

    private void EndCompression()
    {
        if (compressor is not { } ending)
            return;
        compressor = null;
        budget.Return();
        ending.Dispose();
    }

    private static void WriteLastChunk(PipeWriter output, IHeaderDictionary? trailers)
    {
        Copy("0\r\n"u8, output);
        if (trailers is not null)
        {
            foreach (var (name, values) in trailers)
                Encoding.Latin1.GetBytes($"{name}: {values}\r\n", output);
        }

        Copy("\r\n"u8, output);
    }

    /// <summary>For a client that has left, Kestrel has only the space that is asked for, and .NET's Write asks for none.</summary>
    private static void Copy(ReadOnlySpan<byte> bytes, PipeWriter output)
    {
        while (!bytes.IsEmpty)
        {
            var space = output.GetSpan(sizeHint: 1);
            var count = Math.Min(space.Length, bytes.Length);
            bytes[..count].CopyTo(space);
            output.Advance(count);
            bytes = bytes[count..];
        }
    }

    private void AddTrailers(IHeaderDictionary trailers)
    {
        if (exchange.Http.Features.Get<IHttpResponseTrailersFeature>()?.Trailers is not { IsReadOnly: false } target)
        {
            exchange.Error ??= "the proxy cannot pass on this response's trailers";
            return;
        }

        foreach (var (name, values) in trailers)
            target[name] = values;
    }

    private void Frame(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || isAbandoned)
            return;
        var output = Response.BodyWriter;
        exchange.SentBytes += bytes.Length;
        if (isChunked)
        {
            bytes.Length.TryFormat(output.GetSpan(2 * sizeof(int)), out var digits, "x", CultureInfo.InvariantCulture);
            output.Advance(digits);
            Copy("\r\n"u8, output);
        }

        Copy(bytes, output);
        if (isChunked)
            Copy("\r\n"u8, output);
    }

    private sealed class CompressedOutput(ResponseWriter writer) : ForwardStream
    {
        public override bool CanWrite => true;

        public override void Write(ReadOnlySpan<byte> buffer) => writer.Frame(buffer);
    }
}
