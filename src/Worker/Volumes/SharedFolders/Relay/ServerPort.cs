using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Volumes.SharedFolders.Relay.Sessions;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>The relay's port for other nodes, and their connections to this node's servers. The port is open while one is served.</summary>
internal sealed class ServerPort(CredentialHolder credentials, TimeProvider time)
{
    /// <summary>The time for a client to get the replies to its last calls.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<Session, bool> sessions = new();
    private readonly ConcurrentDictionary<string, LockGrace> graces = new(StringComparer.Ordinal);
    private readonly AsyncSignal changed = new();
    private volatile IReadOnlyList<ServedFolder> served = [];
    private (string Address, Socket Socket)? listener;

    /// <summary>Waits for the clients of the folders that are no longer served. Returns the reason if it cannot listen.</summary>
    internal async Task<string?> ApplyAsync(string address, IReadOnlyList<ServedFolder> folders)
    {
        served = folders;
        changed.NotifyAll();
        await Task.WhenAll(sessions.Keys.Where(session => FindFolder(session.Folder, session.Node) is null).Select(EndAsync));
        if (listener is { } open && (open.Address != address || folders.Count == 0))
        {
            open.Socket.Dispose();
            listener = null;
        }

        return listener is null && folders.Count > 0 ? Listen(address) : null;
    }

    private ServedFolder? FindFolder(string id, NodeId client) =>
        served.FirstOrDefault(folder => folder.Id == id && folder.Clients.Contains(client));

    private async Task EndAsync(Session session)
    {
        if (served.All(folder => folder.Id != session.Folder))
            session.Stopping.TrySetResult();
        else
            session.Cut.TrySetResult();
        await session.Ended.Task.WaitAsync(DrainTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        session.Cut.TrySetResult();
    }

    private string? Listen(string address)
    {
        var endpoint = IPEndPoint.Parse(address);
        var isAny = endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(isAny && socket.AddressFamily == AddressFamily.InterNetworkV6 ? new(IPAddress.IPv6Any, endpoint.Port) : endpoint);
            socket.Listen();
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            return $"it cannot listen on port {endpoint.Port}/tcp: {failure.Message}";
        }

        listener = (address, socket);
        _ = AcceptAsync(socket); // until the socket is closed
        return null;
    }

    private async Task AcceptAsync(Socket socket)
    {
        while (!socket.SafeHandle.IsClosed)
        {
            try
            {
                _ = ServeAsync(await socket.AcceptAsync()); // it handles its own end
            }
            catch (Exception failure) when (RelaySockets.IsDisconnect(failure))
            {
                await Task.Delay(AcceptRetryDelay, time); // the socket was closed, or the process is out of descriptors
            }
        }
    }

    private async Task ServeAsync(Socket accepted)
    {
        try
        {
            using var deadline = new Deadline(RelaySockets.ConnectTimeout, time, CancellationToken.None);
            var (client, node) = await MutualTls.AcceptNodeAsync(RelaySockets.Open(accepted), credentials.Current, time, deadline.Token);
            await using (client)
            {
                var request = await RelaySockets.ReadTextAsync(client, deadline.Token);
                await (request.StartsWith(RelaySockets.Reclaimed, StringComparison.Ordinal)
                    ? AwaitGraceAsync(client, request[RelaySockets.Reclaimed.Length..], node)
                    : ServeAsync(client, new(request, node, time.GetTimestamp())));
            }
        }
        catch (Exception failure) when (RelaySockets.IsDisconnect(failure))
        {
            accepted.Dispose(); // the client's node reports the failure, and connects again
        }
    }

    /// <summary>The node's holders of lost locks have ended, so the locks of its former connections are free.</summary>
    private async Task AwaitGraceAsync(Stream client, string id, NodeId node)
    {
        var own = sessions.Keys.Where(session => session.Folder == id && session.Node == node).OrderBy(session => session.Began).ToList();
        if (own is not [.., { Grace: { } grace, Ended.Task.IsCompleted: false }])
            return;
        foreach (var former in own.SkipLast(1))
        {
            former.Cut.TrySetResult();
            former.Replaced.TrySetResult();
        }

        grace.AddReclaimed(node);
        changed.NotifyAll();
        await changed.UntilAsync(() => FindFolder(id, node) is null || IsOver(), grace.Left, time, CancellationToken.None);
        if (IsOver())
            await RelaySockets.WriteTextAsync(client, "", CancellationToken.None);

        bool IsOver() => FindFolder(id, node) is { } folder && grace.IsOver(folder);
    }

    private async Task ServeAsync(Stream client, Session session)
    {
        // It is listed before the check, so a configuration that comes in between ends it.
        sessions[session] = true;
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            var refusal = await ConnectAsync(socket, session);
            await RelaySockets.WriteTextAsync(client, refusal ?? "", CancellationToken.None);
            if (refusal is not null)
                return;
            await using var server = new NetworkStream(socket);
            using var writing = new SemaphoreSlim(1);
            await RelaySockets.UntilFirstEndsAsync(
                CancellationToken.None, stop => CopyCallsAsync(session, client, server, stop),
                stop => CopyRepliesAsync(server, client, writing, stop), stop => AnnounceStopAsync(session, client, writing, stop),
                session.Cut.Task.WaitAsync);
        }
        finally
        {
            session.Ended.SetResult();
            await client.DisposeAsync();
            await KeepLocksAsync(session);
            sessions.TryRemove(session, out _);
        }
    }

    /// <summary>The server frees a client's locks when its socket is closed, and their holders may still run.</summary>
    private async Task KeepLocksAsync(Session session)
    {
        if (session.HeardAt is not { } heardAt)
            return;
        var left = (LockLease.ServerWait - time.GetElapsedTime(heardAt)).Clamp();
        await session.Replaced.Task.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task CopyCallsAsync(Session session, Stream client, Stream server, CancellationToken stop)
    {
        var buffer = new byte[RelaySockets.MaxFrameBytes];
        while (await client.ReadAsync(buffer, stop) is > 0 and var length)
        {
            session.HeardAt = time.GetTimestamp();
            await server.WriteAsync(buffer.AsMemory(0, length), stop);
        }
    }

    private async Task<string?> ConnectAsync(Socket socket, Session session)
    {
        if (FindFolder(session.Folder, session.Node) is not { } folder)
            return "it does not serve the folder to this node at present";
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(folder.Socket));
            var begun = new LockGrace(PeerUser.ProcessOf(socket), time);
            session.Grace = graces.AddOrUpdate(folder.Id, begun, (_, known) => known.Server == begun.Server ? known : begun);
            return null;
        }
        catch (SocketException)
        {
            return "its server is not running";
        }
    }

    private static async Task CopyRepliesAsync(Stream server, Stream client, SemaphoreSlim writing, CancellationToken stop)
    {
        var frame = new byte[RelaySockets.HeaderBytes + RelaySockets.MaxFrameBytes];
        while (await server.ReadAsync(frame.AsMemory(RelaySockets.HeaderBytes), stop) is > 0 and var length)
        {
            await writing.WaitAsync(stop);
            await RelaySockets.WriteFrameAsync(client, frame.AsMemory(0, RelaySockets.HeaderBytes + length), stop);
            writing.Release();
        }
    }

    private static async Task AnnounceStopAsync(Session session, Stream client, SemaphoreSlim writing, CancellationToken stop)
    {
        await session.Stopping.Task.WaitAsync(stop);
        await writing.WaitAsync(stop);
        await RelaySockets.WriteTextAsync(client, "", stop);
        writing.Release();
        await session.Cut.Task.WaitAsync(stop); // the client closes the connection when it has all its replies
    }

    private sealed class Session(string folder, NodeId node, long began)
    {
        internal string Folder => folder;
        internal NodeId Node => node;
        internal long Began => began;

        /// <summary>That of the server to which it is connected.</summary>
        internal LockGrace? Grace { get; set; }

        /// <summary>The timestamp of the client's last bytes.</summary>
        internal long? HeardAt { get; set; }

        internal TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        internal TaskCompletionSource Stopping { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        internal TaskCompletionSource Cut { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
