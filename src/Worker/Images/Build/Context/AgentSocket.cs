using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>One connection to an SSH agent: sends it the requests, and returns its responses.</summary>
internal delegate IAsyncEnumerable<byte[]> AgentCall(IAsyncEnumerable<byte[]> requests, CancellationToken stop);

/// <summary>
/// A socket whose connections go to an SSH agent of the client, until it is disposed. A step never gets the agent's own socket, whose owner
/// and mode must not change.
/// </summary>
internal sealed class AgentSocket : IDisposable
{
    private const string Name = "agent";
    private const int ChunkBytes = 32 * 1024;

    private readonly AgentCall call;
    private readonly SafeFileHandle directory;
    private readonly Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource ends = new();

    /// <param name="scratch">A temporary folder.</param>
    internal AgentSocket(string scratch, AgentCall call)
    {
        var folder = StageFolders.New(scratch, "ssh");
        (this.call, directory) = (call, FileOps.OpenDirectory(folder));
        listener.Bind(new UnixDomainSocketEndPoint(Address));
        listener.Listen();
        Path = System.IO.Path.Combine(folder, Name);
        Accepting = AcceptAsync();
    }

    internal string Path { get; }

    /// <summary>For programs on this host. A socket's address has at most 108 bytes, and <see cref="Path"/> may be longer.</summary>
    internal string Address => $"/proc/{Environment.ProcessId}/fd/{directory.DangerousGetHandle()}/{Name}";

    /// <summary>Ends after <see cref="Dispose"/>, when no connection is left.</summary>
    internal Task Accepting { get; }

    /// <summary>Calls an agent that listens on this host.</summary>
    internal static async IAsyncEnumerable<byte[]> CallAsync(
        string path, IAsyncEnumerable<byte[]> requests, [EnumeratorCancellation] CancellationToken stop)
    {
        using var agent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await agent.ConnectAsync(new UnixDomainSocketEndPoint(path), stop);
        var sending = SendAsync(requests, agent, over.Token);
        try
        {
            await foreach (var response in ReadAsync(agent, stop))
                yield return response;
        }
        finally
        {
            await over.CancelAsync();
            await sending;
        }
    }

    internal void ChangeOwner(uint uid, uint gid, uint mode)
    {
        FileOps.ChangeOwner(directory, Name, uid, gid);
        FileOps.ChangeMode(directory, Name, mode);
    }

    public void Dispose()
    {
        ends.Cancel();
        listener.Dispose();
        directory.Dispose();
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.RemoveAll(c => c.IsCompleted);
                connections.Add(ServeAsync(await listener.AcceptAsync(ends.Token)));
            }
        }
        catch (Exception over) when (over is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        using (connection)
            await SendAsync(call(ReadAsync(connection), ends.Token), connection, ends.Token);
    }

    private static async Task SendAsync(IAsyncEnumerable<byte[]> chunks, Socket to, CancellationToken stop)
    {
        try
        {
            await foreach (var chunk in chunks.WithCancellation(stop))
                await to.SendAsync(chunk, stop);
            to.Shutdown(SocketShutdown.Send);
        }
        catch (Exception over) when (over is RpcException or OperationCanceledException or SocketException)
        {
            // ssh says that its agent does not answer.
        }
    }

    private static async IAsyncEnumerable<byte[]> ReadAsync(Socket connection, [EnumeratorCancellation] CancellationToken stop = default)
    {
        var buffer = new byte[ChunkBytes];
        for (int read; (read = await connection.ReceiveAsync(buffer, stop)) > 0;)
            yield return buffer[..read];
    }
}
