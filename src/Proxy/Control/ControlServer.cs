using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Proxy.Telemetry;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Control;

/// <summary>The connections of the control socket. Only root can reach it, because it lies in root's directory.</summary>
internal sealed class ControlServer(ProxyController controller, AccessLog accessLog, TimeProvider time, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan FollowInterval = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource closing = new();
    private readonly List<Task> sessions = [];

    /// <summary>Called by one listener, so never twice at once.</summary>
    internal void Accept(Socket socket)
    {
        sessions.RemoveAll(session => session.IsCompleted);
        sessions.Add(ServeAsync(socket, closing.Token));
    }

    /// <summary>After the listener has closed. Calls that are under way get a short time for their replies.</summary>
    public async ValueTask DisposeAsync()
    {
        var all = Task.WhenAll(sessions);
        await all.WaitAsync(TimeSpan.FromSeconds(1), time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await closing.CancelAsync();
        await all;
        closing.Dispose();
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        await Task.Yield();
        using var connection = new ControlConnection(socket);
        try
        {
            // After a handover, the successor's is the only connection whose calls are still carried out.
            for (var isSuccessor = false; await connection.ReceiveAsync<ControlRequest>(stop) is { } request;)
            {
                if (request.Call == ControlCall.Handover)
                    isSuccessor = await controller.HandOverAsync(connection, stop);
                else if (request.Call == ControlCall.Log)
                    await SendLogAsync(connection, request.Query ?? new(), stop);
                else if (request.Call == ControlCall.Held)
                    await SendHeldAsync(connection, stop);
                else
                    await connection.SendAsync(await ExecuteAsync(request, connection, isSuccessor), stop);
                if (request.Call == ControlCall.Apply)
                    await controller.SyncAsync();
                if (!isSuccessor)
                    return;
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            log.ControlConnectionEnded(gone.Message);
        }
    }

    private async Task<ControlReply> ExecuteAsync(ControlRequest request, ControlConnection connection, bool isSuccessor)
    {
        try
        {
            return await controller.ExecuteAsync(request, connection, isSuccessor);
        }
        catch (Exception failure)
        {
            log.ControlCallFailed(failure);
            return new() { Error = failure.Message };
        }
    }

    /// <summary>A caller that has left takes no signal away from the next one.</summary>
    private async Task SendHeldAsync(ControlConnection connection, CancellationToken stop)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task left = connection.ReceiveAsync<ControlRequest>(waiting.Token);
        Task signalled = controller.Held.WaitToReadAsync(waiting.Token).AsTask();
        var first = await Task.WhenAny(left, signalled, controller.Retired);
        await waiting.CancelAsync();
        await Task.WhenAll(left, signalled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (first == left)
            return;
        var held = new List<ServiceId>();
        while (controller.Held.TryRead(out var service))
            held.Add(service);
        await connection.SendAsync(new ControlReply { Held = held, Moved = held.Count == 0 && controller.Retired.IsCompleted }, stop);
    }

    private async Task SendLogAsync(ControlConnection connection, AccessLogQuery query, CancellationToken stop)
    {
        var position = 0L;
        await connection.SendAsync(new ControlReply { Entries = accessLog.Read(query, ref position) }, stop);
        if (!query.Follow)
            return;
        using var following = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task left = connection.ReceiveAsync<ControlRequest>(following.Token);
        try
        {
            // A follower of a proxy that has retired connects again, to the successor.
            while (!left.IsCompleted && !controller.Retired.IsCompleted)
            {
                await Task.Delay(FollowInterval, time, stop);
                if (accessLog.Read(query with { Tail = null }, ref position) is { Count: > 0 } entries)
                    await connection.SendAsync(new ControlReply { Entries = entries }, stop);
            }
        }
        finally
        {
            await following.CancelAsync();
            await left.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
