using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim;

/// <summary>Serves requests on the shim's socket: any number of connections, and many requests at once on each.</summary>
internal sealed class ShimServer(string path, IReadOnlyList<IShimService> services, TimeProvider time, ILogger log)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Dictionary<string, IShimService> byName = services.ToDictionary(s => s.Name);
    private int clients;

    internal bool HasClients => Volatile.Read(ref clients) > 0;

    /// <summary>Called after the end of each connection.</summary>
    internal Action? Disconnected { get; set; }

    /// <summary>Listens until <paramref name="stop"/> is cancelled, and then removes the socket file.</summary>
    /// <param name="listening">Called when the server accepts connections.</param>
    internal async Task RunAsync(Action listening, CancellationToken stop)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        // Bound under a temporary name and renamed once only its owner may connect, so that other users never can.
        var hidden = $"{path}.{Environment.ProcessId}";
        File.Delete(hidden);
        listener.Bind(new UnixDomainSocketEndPoint(hidden));
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(hidden, OwnerOnly);
        listener.Listen();
        File.Move(hidden, path, overwrite: true);
        listening();
        var connections = new List<Task>();
        await new LoopWork("shim", time, log).ForeverAsync("accepting a connection", async () =>
        {
            var socket = await listener.AcceptAsync(stop);
            connections.RemoveAll(c => c.IsCompleted);
            connections.Add(ServeAsync(socket, stop));
        }, stop);
        File.Delete(path);
        await Task.WhenAll(connections);
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        await using var stream = new ShimStream(socket);
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var writer = new FrameWriter();
        var writing = writer.RunAsync(stream, gone.Token);
        var requests = new Dictionary<uint, Request>();
        Interlocked.Increment(ref clients);
        try
        {
            await using var cut = stop.Register(stream.ShutdownRead);
            await FrameReader.RunAsync(stream, Take);
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            if (error is not (IOException or OperationCanceledException))
                log.BadFrame(error);
        }
        Interlocked.Decrement(ref clients);
        Disconnected?.Invoke();
        await gone.CancelAsync();
        await Task.WhenAll(requests.Values.Select(r => r.Handling));
        writer.Complete();
        try
        {
            await writing;
        }
        catch (OperationCanceledException)
        {
            // the client has disconnected, so the rest is dropped
        }
        foreach (var request in requests.Values)
            request.Cancel.Dispose();

        void Take(FrameKind kind, uint id, ShimMessage message)
        {
            foreach (var (done, request) in requests.Where(r => r.Value.Handling.IsCompleted && r.Value.Cancelling.IsCompleted).ToList())
            {
                requests.Remove(done);
                request.Cancel.Dispose();
            }
            if (kind == FrameKind.Call)
            {
                var cancel = CancellationTokenSource.CreateLinkedTokenSource(gone.Token);
                requests.Add(id, new Request(RespondAsync(id, message, writer, cancel.Token), cancel, Task.CompletedTask));
            }
            else if (kind == FrameKind.Cancel && requests.TryGetValue(id, out var cancelled))
            {
                // Not on this thread, because the handlers of the cancellation may take long.
                requests[id] = cancelled with { Cancelling = cancelled.Cancel.CancelAsync() };
            }
        }
    }

    /// <summary>A request in progress.</summary>
    private readonly record struct Request(Task Handling, CancellationTokenSource Cancel, Task Cancelling);

    private async Task RespondAsync(uint id, ShimMessage message, FrameWriter writer, CancellationToken stop)
    {
        try
        {
            var (service, operation, request) = ShimFrame.DecodeCall(message.Payload);
            byName.TryGetValue(service, out var found);
            if (found is null || !found.ReturnsAtOnce(operation))
                await Task.Yield(); // so that the connection is read in the meantime
            try
            {
                if (found is null)
                {
                    message.Close();
                    throw new ShimException($"The shim does not know the service '{service}'.");
                }
                await found.HandleAsync(
                    operation, message with { Payload = request },
                    item => writer.SendAsync(ShimFrame.Encode(FrameKind.Item, id, item.Payload.Span, item.Files.Length), item, stop),
                    stop);
                await writer.SendAsync(ShimFrame.Encode(FrameKind.End, id, []), stop);
            }
            catch (Exception error) when (error is not (OperationCanceledException or System.Threading.Channels.ChannelClosedException))
            {
                if (error is not ShimException)
                    log.RequestFailed(error, service, operation);
                await writer.SendAsync(ShimFrame.Encode(FrameKind.Failed, id, Encoding.UTF8.GetBytes(error.Message)), stop);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or System.Threading.Channels.ChannelClosedException)
        {
            // The client no longer waits for the reply.
        }
        catch (Exception error) when (!LoopWork.EndsProcess(error))
        {
            log.BadFrame(error);
            message.Close();
        }
    }
}
