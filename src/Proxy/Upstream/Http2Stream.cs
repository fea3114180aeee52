using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Proxy.Upstream;

/// <summary>A stream of HTTP/2 to a task, through <see cref="SocketsHttpHandler"/>.</summary>
/// <param name="origin">The scheme, address and port of the task.</param>
internal sealed class Http2Stream(HttpMessageInvoker client, string origin, MonotonicClock clock) : TaskChannel(clock)
{
    private const int BufferBytes = 32 << 10;

    /// <summary>The path is already as the task should get it. <see cref="Uri"/> would change it after the routes have seen it.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly CancellationTokenSource aborting = new();
    private HttpRequestMessage? message;
    private Task<HttpResponseMessage>? responding;
    private UploadContent? upload;
    private HttpResponseMessage? received;
    private Stream? body;
    private byte[]? buffer;
    private bool hasRequestEnd;

    /// <summary>
    /// The handler repeats a request that the task has declared unprocessed (RFC 9113, section 8.7), but the body cannot be given to it
    /// again. This is its only call before it sends the head, on which a task may act, so the repetition is stopped here.
    /// </summary>
    internal static Encoding SelectHeaderEncoding(string name, HttpRequestMessage request) =>
        request.Content is UploadContent { HasBegun: true } ? throw new RefusedStreamException() : Encoding.Latin1;

    internal override void Begin(TaskRequest request)
    {
        message = new(HttpMethod.Parse(request.Method), new Uri(string.Concat(origin, request.Path, request.Query), in Verbatim))
        {
            Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        // The handler takes the headers about a body only with a content.
        if (request.HasBody || request.Headers.ContentLength is not null || request.Headers.ContentType.Count > 0)
            message.Content = upload = new();
        foreach (var (name, values) in request.Headers)
        {
            if (!HopByHop.Includes(name) && !HopByHop.Is(name, "Expect")
                && !message.Headers.TryAddWithoutValidation(name, values.ToArray()))
                upload?.Headers.TryAddWithoutValidation(name, values.ToArray());
        }

        if (HopByHop.Lists(request.Headers.TE.ToString(), "trailers"))
            message.Headers.TryAddWithoutValidation("TE", "trailers");
        responding = client.SendAsync(message, aborting.Token);
    }

    /// <summary>The handler cannot send trailers.</summary>
    internal override bool TryAddEnd(IHeaderDictionary? trailers)
    {
        hasRequestEnd = true;
        return trailers is null;
    }

    internal override async ValueTask FlushAsync()
    {
        try
        {
            if (!Output.IsEmpty)
            {
                var stream = await upload!.Opened.Task.WaitAsync(aborting.Token);
                await stream.WriteAsync(Output, aborting.Token);
                await stream.FlushAsync(aborting.Token);
            }

            if (hasRequestEnd)
                upload?.Ended.TrySetResult();
        }
        finally
        {
            ClearOutput();
        }
    }

    internal override async ValueTask<int> ReadHeadAsync(HttpResponse response)
    {
        received = await responding!;
        var status = response.StatusCode = (int)received.StatusCode;
        Copy(received.Headers, response.Headers);
        Copy(received.Content.Headers, response.Headers);
        HasBody = message!.Method != HttpMethod.Head && status is not (204 or 205 or 304);
        response.ContentLength = status is 204 or 205 || !received.Content.Headers.NonValidated.Contains("Content-Length")
            ? null
            : received.Content.Headers.ContentLength;
        body = await received.Content.ReadAsStreamAsync(aborting.Token);
        return status;
    }

    internal override async ValueTask<ReadOnlyMemory<byte>> ReceiveAsync()
    {
        var count = await body!.ReadAsync(buffer ??= ArrayPool<byte>.Shared.Rent(BufferBytes), aborting.Token);
        if (count == 0 && received!.TrailingHeaders.NonValidated.Count > 0)
            Copy(received.TrailingHeaders, Trailers = new HeaderDictionary());
        return buffer.AsMemory(0, count);
    }

    internal override void Abort() => aborting.Cancel();

    /// <summary>A stream that has not ended in both directions is reset.</summary>
    public override void Dispose()
    {
        base.Dispose();
        if (received is null || (upload is not null && !upload.Ended.Task.IsCompleted))
            aborting.Cancel();
        upload?.Ended.TrySetCanceled(CancellationToken.None);
        received?.Dispose();
        body?.Dispose();
        upload?.Dispose();
        message?.Dispose();
        aborting.Dispose();
        if (buffer is not null)
            ArrayPool<byte>.Shared.Return(buffer);
    }

    private static void Copy(HttpHeaders source, IHeaderDictionary target)
    {
        foreach (var (name, values) in source.NonValidated)
        {
            foreach (var value in values)
            {
                if (value.Any(c => c is (< ' ' and not '\t') or '\x7f'))
                    throw new InvalidResponseException();
                if (!HopByHop.Includes(name) && !HopByHop.Is(name, "Content-Length") && HttpSyntax.IsToken(name))
                    target[name] = StringValues.Concat(target[name], value);
            }
        }
    }

    /// <summary>Lends the handler's stream to the channel until the request has ended.</summary>
    private sealed class UploadContent : HttpContent
    {
        internal bool HasBegun { get; private set; }

        internal TaskCompletionSource<Stream> Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>
        /// It does not take the handler's token: a refusal cancels that, and the handler would report the cancellation in place of the
        /// refusal.
        /// </summary>
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            HasBegun = true;
            await stream.FlushAsync(CancellationToken.None); // the task may respond to the head alone
            Opened.SetResult(stream);
            await Ended.Task;
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}

/// <summary>The task has certainly not acted on the request (RFC 9113, section 8.7).</summary>
internal sealed class RefusedStreamException() : IOException("the task refused the request's HTTP/2 stream");
