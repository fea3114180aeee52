using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Shared.Http;

/// <summary>The multiplexer over a connection in memory, with a handler that responds with the digest of a request's body.</summary>
public sealed class MultiplexerTests
{
    private const int UploadBytes = 8 << 20, FrameBytes = 16 << 10;

    private int pieces;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>Each read and each piece costs a change of threads. A frame may lie in two blocks, but not in four.</summary>
    [Fact]
    public async Task An_upload_arrives_whole_and_is_not_cut_into_pieces_much_smaller_than_its_frames()
    {
        var (up, down) = (new Pipe(), new Pipe());
        var input = new CountingReader(up.Reader);
        var server = await Multiplexer.StartAsync(_ => { }, DigestAsync, NullLoggerFactory.Instance);
        var serving = server.ServeAsync(new(input, down.Writer, CancellationToken.None));
        var body = RandomNumberGenerator.GetBytes(UploadBytes);

        var response = await PostAsync(new DuplexStream(new Pipes(down.Reader, up.Writer)), body).WaitAsync(TestTimeout.Default, Stop);
        await up.Writer.CompleteAsync();
        await serving.WaitAsync(TestTimeout.Default, Stop);

        Assert.EndsWith(Convert.ToHexString(SHA256.HashData(body)), response, StringComparison.Ordinal);
        Assert.InRange(input.Reads, 1, 2 * UploadBytes / FrameBytes);
        Assert.InRange(pieces, 1, 2 * UploadBytes / FrameBytes);
    }

    private static async Task<string> PostAsync(Stream connection, byte[] body)
    {
        var head = $"POST / HTTP/1.1\r\nHost: orch\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n";
        using var client = new HttpMessageInvoker(HttpHandlers.Over((_, _) => new(connection)));
        using var request = new HttpRequestMessage(HttpMethod.Post, "http://orch/")
        {
            Content = new OpenContent([.. Encoding.ASCII.GetBytes(head), .. body]),
            Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await client.SendAsync(request, Stop);
        return await response.Content.ReadAsStringAsync(Stop);
    }

    private async Task DigestAsync(HttpContext http)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (var isOver = false; !isOver;)
        {
            var read = await http.Request.BodyReader.ReadAsync(http.RequestAborted);
            foreach (var piece in read.Buffer)
            {
                hash.AppendData(piece.Span);
                pieces++;
            }

            http.Request.BodyReader.AdvanceTo(read.Buffer.End);
            isOver = read.IsCompleted;
        }

        var digest = Convert.ToHexString(hash.GetHashAndReset());
        http.Response.ContentLength = digest.Length;
        await http.Response.WriteAsync(digest, http.RequestAborted);
    }

    private sealed record Pipes(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    /// <summary>It stays open, because the API takes the end of its input for the client's departure.</summary>
    private sealed class OpenContent(byte[] bytes) : HttpContent
    {
        private readonly TaskCompletionSource disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(bytes);
            await stream.FlushAsync();
            await disposed.Task;
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }

        protected override void Dispose(bool disposing)
        {
            disposed.TrySetResult();
            base.Dispose(disposing);
        }
    }

    private sealed class CountingReader(PipeReader inner) : PipeReader
    {
        internal int Reads { get; private set; }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            Reads++;
            return inner.ReadAsync(cancellationToken);
        }

        public override bool TryRead(out ReadResult result) => inner.TryRead(out result);

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
