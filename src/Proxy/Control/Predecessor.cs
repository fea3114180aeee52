using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Proxy.Control;

/// <summary>
/// The proxy whose sockets this one has taken, for as long as it finishes its requests. It gets every change and counts in every drain, so
/// the daemon's promises hold for both.
/// </summary>
internal sealed class Predecessor(ControlConnection connection, TimeProvider time, ILogger log) : IDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly AsyncLock callLock = new();
    private bool hasEnded;

    /// <summary>Asks the running proxy for its table and its sockets. It accepts no change until the commit. Null: none runs.</summary>
    internal static async Task<Handover?> RequestAsync(string directory, TimeProvider time, ILogger log)
    {
        using var timeout = new CancellationTokenSource(CallTimeout, time);
        try
        {
            while (await ControlConnection.ConnectAsync(directory, timeout.Token) is { } connection)
            {
                if (await TryRequestAsync(connection, timeout.Token) is { Moved: false } reply)
                    return new(new(connection, time, log), reply, connection.TakeFiles());
                connection.Dispose();
            }

            return null;
        }
        catch (OperationCanceledException late)
        {
            throw new IOException($"the running proxy did not hand over its ports within {CallTimeout.TotalSeconds} seconds", late);
        }
    }

    /// <summary>
    /// Makes the predecessor close its ports. If it has died since the request, the sockets are this proxy's all the same.
    /// </summary>
    internal Task CommitAsync() => CallAsync(new(ControlCall.Commit));

    /// <summary>Null: the predecessor has ended, or it hangs and is given up.</summary>
    internal async Task<ControlReply?> CallAsync(ControlRequest request)
    {
        using var heldLock = await callLock.AcquireAsync(CancellationToken.None);
        using var timeout = new CancellationTokenSource(CallTimeout, time);
        try
        {
            return hasEnded ? null : await connection.CallAsync(request, [], timeout.Token);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            hasEnded = true;
            connection.Dispose();
            log.PredecessorEnded(failure.Message);
            return null;
        }
    }

    /// <summary>
    /// A proxy that retires stays until its predecessor has ended, because the calls of its own successor pass through it.
    /// </summary>
    internal async Task WaitForEndAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && await CallAsync(new(ControlCall.InFlight) { Address = "0.0.0.0" }) is not null)
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose() => connection.Dispose();

    /// <summary>Null: the proxy has just ended.</summary>
    private static async Task<ControlReply?> TryRequestAsync(ControlConnection connection, CancellationToken stop)
    {
        try
        {
            await connection.SendAsync(new ControlRequest(ControlCall.Handover), stop);
            var offer = await connection.ReceiveAsync<ControlReply>(stop);
            for (var last = offer; last is { HasMoreSockets: true };)
                last = await connection.CallAsync(new(ControlCall.MoreSockets), [], stop);
            return offer;
        }
        catch (IOException)
        {
            return null;
        }
    }
}

/// <summary>The reply of a running proxy to its successor.</summary>
/// <param name="Sockets">The control socket, and then those of the ports.</param>
internal sealed record Handover(Predecessor From, ControlReply Reply, SafeFileHandle[] Sockets);
