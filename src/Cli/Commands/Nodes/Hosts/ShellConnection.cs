using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>One call to a server's daemon as a command of an <see cref="SshHost"/>. The first read sends what was written.</summary>
internal sealed class ShellConnection(SshHost host, string? socket) : DaemonConnection(new Call(host, socket))
{
    internal override bool HasEnded => true;

    internal override void CloseInput() => throw new NotSupportedException("a command's input has ended before its output begins");

    internal override void Abort() => ((Call)Stream).Abort();

    private sealed class Call(SshHost host, string? socket) : AsyncForwardStream
    {
        private readonly CancellationTokenSource aborted = new(); // not disposed: it has no timer, and an abort may come late
        private readonly MemoryStream request = new();
        private MemoryStream? response;

        public override bool CanRead => true;

        public override bool CanWrite => true;

        internal void Abort() => aborted.Cancel();

        public override void Write(ReadOnlySpan<byte> buffer) => request.Write(buffer);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            request.WriteAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override int Read(Span<byte> buffer) => (response ??= SendAsync().GetAwaiter().GetResult()).Read(buffer);

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            (response ??= await SendAsync()).Read(buffer.Span);

        protected override void Dispose(bool disposing)
        {
            Abort();
            base.Dispose(disposing);
        }

        /// <summary>
        /// The daemon takes the end of the input for the client's departure. So the command holds its own input open, and ends when the
        /// daemon closes the connection.
        /// </summary>
        private async Task<MemoryStream> SendAsync()
        {
            var sent = request.ToArray();
            var firstLine = sent.AsSpan().IndexOf((byte)'\n') + 1;
            var address = ShellQuoting.Quote($"unix://{socket ?? EngineAddress.DefaultPath}");
            try
            {
                var (output, code) = await host.ExecuteAsync(
                    $"orch -H {address} system dial-stdio 3>/dev/stdin 2>&1",
                    (byte[])[.. sent[..firstLine], .. "Connection: close\r\n"u8, .. sent[firstLine..]], aborted.Token);
                return code == 0 ? new(output) : throw new EngineUnreachableException($"{host.Name}: {Encoding.UTF8.GetString(output).Trim()}");
            }
            catch (OperationCanceledException cancelled)
            {
                throw new IOException("the call was aborted", cancelled);
            }
        }
    }
}
