using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>The relay's port for other nodes, and their connections to this node's servers. The port is open while one is served.</summary>
internal sealed class ServerPort(CredentialHolder credentials, TimeProvider time)
{
    /// <summary>Longer than a client waits for the replies to its last calls.</summary>
    private static readonly TimeSpan DrainTimeout = MountLink.DrainTimeout + TimeSpan.FromSeconds(3);

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<Session, bool> sessions = new();
    private volatile IReadOnlyList<ServedFolder> served = [];
    private (string Address, Socket Socket)? listener;

    /// <summary>Waits for the clients of the folders that are no longer served. Returns the reason if it cannot listen.</summary>
    internal async Task<string?> ApplyAsync(string address, IReadOnlyList<ServedFolder> folders)
    {
        served = folders;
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
                await ServeAsync(client, new(await RelaySockets.ReadTextAsync(client, deadline.Token), node));
        }
        catch (Exception failure) when (RelaySockets.IsDisconnect(failure))
        {
            accepted.Dispose(); // the client's node reports the failure, and connects again
        }
    }

    private async Task ServeAsync(Stream client, Session session)
    {
        // It is listed before the check, so a configuration that comes in between ends it.
        sessions[session] = true;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            var refusal = await ConnectAsync(socket, session);
            await RelaySockets.WriteTextAsync(client, refusal ?? "", CancellationToken.None);
            if (refusal is not null)
                return;
            await using var server = new NetworkStream(socket);
            using var writing = new SemaphoreSlim(1);
            await RelaySockets.UntilFirstEndsAsync(
                CancellationToken.None, stop => client.CopyToAsync(server, RelaySockets.MaxFrameBytes, stop),
                stop => CopyRepliesAsync(server, client, writing, stop), stop => AnnounceStopAsync(session, client, writing, stop),
                session.Cut.Task.WaitAsync);
        }
        finally
        {
            sessions.TryRemove(session, out _);
            session.Ended.SetResult();
        }
    }

    private async Task<string?> ConnectAsync(Socket socket, Session session)
    {
        if (FindFolder(session.Folder, session.Node) is not { } folder)
            return "it does not serve the folder to this node at present";
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(folder.Socket));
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

    private sealed class Session(string folder, NodeId node)
    {
        internal string Folder => folder;
        internal NodeId Node => node;
        internal TaskCompletionSource Stopping { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        internal TaskCompletionSource Cut { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
