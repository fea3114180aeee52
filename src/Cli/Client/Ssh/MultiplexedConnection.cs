using System.Buffers;
using System.Net;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client.Ssh;

/// <summary>A connection to a daemon as one stream of HTTP/2: it writes the request's body, and reads the response's body.</summary>
internal sealed class MultiplexedConnection : DaemonConnection
{
    private readonly Bodies bodies;

    private MultiplexedConnection(Bodies bodies) : base(bodies) => this.bodies = bodies;

    /// <summary>No connection is used again, because a new one costs no round trip.</summary>
    internal override bool HasEnded => true;

    internal static MultiplexedConnection Open(HttpMessageInvoker streams) => new(new(streams));

    internal override void CloseInput() => bodies.EndRequest();

    internal override void Abort() => bodies.Abort();

    /// <summary>Hands out the stream of a request's body, which stays open until <see cref="Ended"/> has a result.</summary>
    private sealed class OpenContent : HttpContent
    {
        internal TaskCompletionSource<Stream> Body { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            Body.TrySetResult(stream);
            return Ended.Task.WaitAsync(cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    /// <summary>Fails like a socket, with <see cref="IOException"/>.</summary>
    private sealed class Bodies : AsyncForwardStream
    {
        private readonly CancellationTokenSource aborted = new(); // not disposed: it has no timer, and an abort may come late
        private readonly OpenContent request = new();
        private readonly Task<Stream> response;

        internal Bodies(HttpMessageInvoker streams) => response = SendAsync(streams);

        public override bool CanRead => true;

        public override bool CanWrite => true;

        internal void EndRequest() => request.Ended.TrySetResult();

        /// <summary>The response's stream resets the HTTP/2 stream when it is disposed before its end.</summary>
        internal void Abort()
        {
            aborted.Cancel();
            request.Ended.TrySetCanceled(aborted.Token);
            if (response.IsCompletedSuccessfully)
                response.GetAwaiter().GetResult().Dispose();
        }

        public override int Read(Span<byte> buffer)
        {
            using var part = MemoryPool<byte>.Shared.Rent(buffer.Length);
            var count = ReadAsync(part.Memory[..buffer.Length]).AsTask().GetAwaiter().GetResult();
            part.Memory.Span[..count].CopyTo(buffer);
            return count;
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return await (await response.WaitAsync(cancellationToken)).ReadAsync(buffer, cancellationToken);
            }
            catch (Exception failure) when (IsBroken(failure, cancellationToken))
            {
                throw Broken(failure);
            }
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            using var part = MemoryPool<byte>.Shared.Rent(buffer.Length);
            buffer.CopyTo(part.Memory.Span);
            WriteAsync(part.Memory[..buffer.Length]).AsTask().GetAwaiter().GetResult();
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                var body = await request.Body.Task.WaitAsync(cancellationToken);
                await body.WriteAsync(buffer, cancellationToken);
                await body.FlushAsync(cancellationToken);
            }
            catch (Exception failure) when (IsBroken(failure, cancellationToken))
            {
                throw Broken(failure);
            }
        }

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        protected override void Dispose(bool disposing)
        {
            Abort();
            request.Dispose();
            base.Dispose(disposing);
        }

        private static bool IsBroken(Exception failure, CancellationToken stop) =>
            failure is HttpRequestException or ObjectDisposedException
            || (failure is OperationCanceledException && !stop.IsCancellationRequested);

        private static IOException Broken(Exception failure) => new(failure.GetBaseException().Message, failure);

        private async Task<Stream> SendAsync(HttpMessageInvoker streams)
        {
            var message = new HttpRequestMessage(HttpMethod.Post, "http://orch/")
            {
                Content = request, Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            try
            {
                return await (await streams.SendAsync(message, aborted.Token)).Content.ReadAsStreamAsync(aborted.Token);
            }
            catch (Exception failure)
            {
                request.Body.TrySetException(failure); // a writer must not wait for a request that was never sent
                throw;
            }
        }
    }
}
