using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// Connects the client of one mount to the folder's present primary. If the server announces its stop, new calls wait in the kernel and the
/// open ones get their replies, so none fails or runs twice. If the connection is lost, calls fail until there is a new one.
/// </summary>
internal sealed class MountLink : IAsyncDisposable
{
    /// <summary>A call that waits for a lock may get no reply at all.</summary>
    internal static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A reply can lead to another call, as when the client reopens its files.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromMilliseconds(250);

    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(20), Max = TimeSpan.FromMilliseconds(500) };

    private readonly CredentialHolder credentials;
    private readonly TimeProvider time;
    private readonly CancellationTokenSource disposed = new();
    private readonly AsyncSignal changed = new();
    private readonly Task running;
    private volatile MountedFolder folder;
    private volatile CallCounter? connection;
    private volatile string? error;
    private ReaderPause? pause;

    internal MountLink(MountedFolder folder, CredentialHolder credentials, TimeProvider time)
    {
        (this.folder, this.credentials, this.time) = (folder, credentials, time);
        running = AcceptAsync(RelaySockets.Listen(folder.Socket), disposed.Token);
    }

    internal MountStatus Status => new(folder.Id, connection is { HasHandshake: true }, error);

    internal void Follow(MountedFolder next)
    {
        folder = next;
        changed.NotifyAll();
    }

    public async ValueTask DisposeAsync()
    {
        await disposed.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Resume();
        disposed.Dispose();
    }

    /// <summary>A client has one connection, so a new one replaces the last.</summary>
    private async Task AcceptAsync(Socket listener, CancellationToken stop)
    {
        using (listener)
        {
            for (var client = await listener.AcceptAsync(stop); ;)
            {
                var next = listener.AcceptAsync(stop).AsTask();
                using (client)
                    await ServeAsync(client, next, stop);
                client = await next;
            }
        }
    }

    private async Task ServeAsync(Socket client, Task replaced, CancellationToken stop)
    {
        try
        {
            await RelaySockets.UntilFirstEndsAsync(stop, ends => ServeAsync(client, ends), replaced.WaitAsync);
        }
        catch (Exception failure) when (RelaySockets.IsDisconnect(failure))
        {
            error = $"the connection has ended: {failure.Message}";
        }
        finally
        {
            connection = null;
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        var (server, target) = await ConnectAsync(stop);
        await using (server)
        {
            await using var client = new NetworkStream(socket);
            var (calls, stopping) = (new CallCounter(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            (connection, error) = (calls, null);
            await RelaySockets.UntilFirstEndsAsync(
                stop, ends => CopyCallsAsync(client, server, calls, ends), ends => CopyRepliesAsync(server, client, calls, stopping, ends),
                ends => PauseAroundAsync(PeerUser.ProcessOf(socket), calls, stopping.Task, ends),
                ends => changed.UntilAsync(() => folder.Primary != target.Primary, ends));
        }
    }

    /// <summary>The relay retries while the GlusterFS client waits, because the client's own retry takes seconds.</summary>
    private async Task<(Stream Server, MountedFolder Target)> ConnectAsync(CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var target = folder;
            using var deadline = new Deadline(RelaySockets.ConnectTimeout, time, stop);
            try
            {
                return (await DialAsync(target, deadline.Token), target);
            }
            catch (Exception failure) when (RelaySockets.IsDisconnect(failure) && !stop.IsCancellationRequested)
            {
                var isUnreachable = deadline.HasPassed || failure is SocketException { SocketErrorCode: SocketError.HostUnreachable };
                error = isUnreachable ? $"{target.Address} does not respond. If its node is up, a firewall may block that TCP port" : failure.Message;
            }

            await changed.UntilAsync(() => folder != target, Retry.Delay(attempt, 0), time, stop);
        }
    }

    private async Task<Stream> DialAsync(MountedFolder target, CancellationToken stop)
    {
        var address = IPEndPoint.Parse(target.Address ?? throw new IOException("it has not reported an address yet"));
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        Stream? server = null;
        try
        {
            await socket.ConnectAsync(address, stop);
            server = await MutualTls.Client(_ => new(RelaySockets.Open(socket)), credentials, time, new(Role: null, target.Primary))(stop);
            await RelaySockets.WriteTextAsync(server, target.Id, stop);
            return await RelaySockets.ReadTextAsync(server, stop) is [_, ..] refusal ? throw new IOException(refusal) : server;
        }
        catch
        {
            await (server?.DisposeAsync() ?? ValueTask.CompletedTask);
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Ends the pause that the last connection has left, and begins one when this connection's server stops.</summary>
    private async Task PauseAroundAsync(int client, CallCounter calls, Task stopping, CancellationToken stop)
    {
        while (pause is not null && !stopping.IsCompleted)
        {
            if (await IsQuietAsync(calls, stop) && calls.HasHandshake)
                Resume();
        }

        await stopping.WaitAsync(stop);
        if (pause is not { IsOver: false })
            pause = await ReaderPause.BeginAsync(client);
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < DrainTimeout;)
        {
            if (await IsQuietAsync(calls, stop))
                return;
        }
    }

    private async Task<bool> IsQuietAsync(CallCounter calls, CancellationToken stop)
    {
        var before = calls.Completed;
        await Task.Delay(QuietTime, time, stop);
        return before is not null && calls.Completed == before;
    }

    private void Resume() => Interlocked.Exchange(ref pause, null)?.End();

    private static async Task CopyCallsAsync(Stream client, Stream server, CallCounter calls, CancellationToken stop)
    {
        var buffer = new byte[RelaySockets.MaxFrameBytes];
        while (await client.ReadAsync(buffer, stop) is > 0 and var length)
        {
            calls.AddFromClient(buffer.AsSpan(0, length));
            await server.WriteAsync(buffer.AsMemory(0, length), stop);
        }
    }

    private static async Task CopyRepliesAsync(
        Stream server, Stream client, CallCounter calls, TaskCompletionSource stopping, CancellationToken stop)
    {
        var buffer = new byte[RelaySockets.MaxFrameBytes];
        while (true)
        {
            var bytes = await RelaySockets.ReadFrameAsync(server, buffer, stop);
            if (bytes.IsEmpty)
                stopping.TrySetResult();
            await client.WriteAsync(bytes, stop);
            calls.AddFromServer(bytes.Span);
        }
    }
}
