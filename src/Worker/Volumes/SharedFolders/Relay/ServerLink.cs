using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>Keeps a mount's session connected to the folder's present primary.</summary>
internal sealed class ServerLink(MountedFolder first, CredentialHolder credentials, TimeProvider time)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(20), Max = TimeSpan.FromMilliseconds(200) };

    private readonly AsyncSignal changed = new();
    private volatile MountedFolder folder = first;
    private volatile string? error;

    /// <summary>The reason why the last connection has ended, or why the last attempt has failed.</summary>
    internal string? Error => error;

    internal void Follow(MountedFolder next)
    {
        folder = next;
        changed.NotifyAll();
    }

    internal async Task RunAsync(MountSession session, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var target = folder;
            try
            {
                await using var server = await DialAsync(target, target.Id, stop);
                await ReadAdmissionAsync(server, stop);
                (attempt, error) = (1, null);
                await ServeAsync(session, server, target, stop);
            }
            catch (Exception failure) when (RelaySockets.IsDisconnect(failure) && !stop.IsCancellationRequested)
            {
                error = failure is OperationCanceledException or SocketException { SocketErrorCode: SocketError.HostUnreachable }
                    ? $"{target.Address} does not respond. If its node is up, a firewall may block that TCP port"
                    : failure.Message;
            }

            await changed.UntilAsync(() => folder != target, Retry.Delay(attempt, 0), time, stop);
        }
    }

    private static async Task ReadRepliesAsync(MountSession session, Stream server, CancellationToken stop)
    {
        var (buffer, records) = (new byte[RelaySockets.MaxFrameBytes], new RecordReader(session.FromServer));
        while (true)
        {
            var bytes = await RelaySockets.ReadFrameAsync(server, buffer, stop);
            if (bytes.IsEmpty)
                session.AnnounceStop();
            records.Add(bytes.Span);
        }
    }

    private static async Task WatchServerAsync(MountSession session, CancellationToken stop)
    {
        await session.Changed.UntilAsync(() => session.IsDrained || session.IsServerSilent, stop);
        throw new IOException(session.IsDrained ? "its server has stopped" : "its server does not respond");
    }

    private async Task ServeAsync(MountSession session, Stream server, MountedFolder target, CancellationToken stop)
    {
        var calls = new RecordWriter();
        try
        {
            session.Connect(calls.Add);
            await RelaySockets.UntilFirstEndsAsync(
                stop, ends => calls.RunAsync(server, ends), ends => ReadRepliesAsync(session, server, ends),
                ends => WatchServerAsync(session, ends), ends => AwaitGraceAsync(session, target, ends),
                ends => changed.UntilAsync(() => folder.Primary != target.Primary, ends));
        }
        finally
        {
            await Task.Yield(); // a write that fails can end the connection from within one of the session's methods
            session.Disconnect();
        }
    }

    private async Task AwaitGraceAsync(MountSession session, MountedFolder target, CancellationToken stop)
    {
        await session.Changed.UntilAsync(() => session.HasReclaimed, stop);
        for (var attempt = 1; !await TryAwaitGraceAsync(target, stop); attempt++)
            await Task.Delay(Retry.Delay(attempt, 0), time, stop);
        session.EndGrace();
        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop);
    }

    /// <summary>False: the request has failed. If the server has gone, the end of the session's own connection has the reason.</summary>
    private async Task<bool> TryAwaitGraceAsync(MountedFolder target, CancellationToken stop)
    {
        try
        {
            await using var server = await DialAsync(target, RelaySockets.Reclaimed + target.Id, stop);
            await RelaySockets.ReadTextAsync(server, stop);
            return true;
        }
        catch (Exception failure) when (RelaySockets.IsDisconnect(failure) && !stop.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task ReadAdmissionAsync(Stream server, CancellationToken stop)
    {
        using var deadline = new Deadline(RelaySockets.ConnectTimeout, time, stop);
        if (await RelaySockets.ReadTextAsync(server, deadline.Token) is [_, ..] refusal)
            throw new IOException(refusal);
    }

    private async Task<Stream> DialAsync(MountedFolder target, string request, CancellationToken stop)
    {
        var address = IPEndPoint.Parse(target.Address ?? throw new IOException("it has not reported an address yet"));
        using var deadline = new Deadline(RelaySockets.ConnectTimeout, time, stop);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        Stream? server = null;
        try
        {
            await socket.ConnectAsync(address, deadline.Token);
            var connect = MutualTls.Client(_ => new(RelaySockets.Open(socket)), credentials, time, new(Role: null, target.Primary));
            server = await connect(deadline.Token);
            await RelaySockets.WriteTextAsync(server, request, deadline.Token);
            return server;
        }
        catch
        {
            await (server?.DisposeAsync() ?? ValueTask.CompletedTask);
            socket.Dispose();
            throw;
        }
    }
}
