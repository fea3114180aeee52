using System.Buffers.Binary;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Proxy.Control;

/// <summary>
/// One end of a connection to the control socket. A message is its length in four bytes and its JSON. Open files travel with the length.
/// Every failure is an <see cref="IOException"/>.
/// </summary>
internal sealed class ControlConnection(Socket socket) : IDisposable
{
    internal const string SocketName = "control.sock";

    private const int MaxMessageBytes = 256 << 20;

    private readonly Queue<SafeFileHandle> files = [];

    /// <summary>Null: no proxy listens in the directory.</summary>
    internal static async Task<ControlConnection?> ConnectAsync(string directory, CancellationToken stop)
    {
        if (!Directory.Exists(directory))
            return null;
        using var folder = FileOps.OpenDirectory(directory);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(PathIn(folder)), stop);
            return new(socket);
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            // .NET reports ENOENT as AddressNotAvailable.
            return failure.SocketErrorCode is SocketError.ConnectionRefused or SocketError.AddressNotAvailable
                ? null
                : throw new IOException($"connect to the proxy in {directory}: {failure.Message}", failure);
        }
    }

    /// <summary>The socket's path. It fits the 108 bytes of a socket's address, however long the directory's own path is.</summary>
    internal static string PathIn(SafeFileHandle directory) => $"{FileOps.PathOf(directory)}/{SocketName}";

    internal Task SendAsync<T>(T message, CancellationToken stop) => SendAsync(message, [], stop);

    /// <param name="attached">They stay open in this process.</param>
    internal async Task SendAsync<T>(T message, SafeFileHandle[] attached, CancellationToken stop)
    {
        var json = ControlJson.Write(message);
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, json.Length);
        try
        {
            // Files are only sent after the other end has read all earlier messages, so the socket has space for these bytes.
            if (attached.Length == 0)
                await socket.SendAsync(length, stop);
            else if (DescriptorSocket.Send(socket.SafeHandle, length, attached) != length.Length)
                throw new IOException("the proxy's control socket is full");
            for (var rest = json.AsMemory(); !rest.IsEmpty;)
                rest = rest[await socket.SendAsync(rest, stop)..];
        }
        catch (SocketException failure)
        {
            throw new IOException($"write to the proxy's control socket: {failure.Message}", failure);
        }
    }

    /// <summary>Null: the other end has closed the connection.</summary>
    internal async Task<T?> ReceiveAsync<T>(CancellationToken stop) where T : class
    {
        var head = new byte[sizeof(int)];
        if (!await FillAsync(head, stop))
            return null;
        var length = BinaryPrimitives.ReadInt32LittleEndian(head);
        if (length is <= 0 or > MaxMessageBytes)
            throw new IOException($"a message on the proxy's control socket has {length} bytes, and the limit is {MaxMessageBytes}");
        var json = new byte[length];
        return await FillAsync(json, stop) ? ControlJson.Read<T>(json) : null;
    }

    /// <summary>Sends a request and returns its reply.</summary>
    internal async Task<ControlReply> CallAsync(ControlRequest request, SafeFileHandle[] attached, CancellationToken stop)
    {
        await SendAsync(request, attached, stop);
        var reply = await ReceiveAsync<ControlReply>(stop) ?? throw new IOException("the proxy has closed its control connection");
        return reply.Error is null ? reply : throw new IOException($"the proxy refuses the call {request.Call}: {reply.Error}");
    }

    /// <summary>The files that have arrived, in order. The caller closes them.</summary>
    internal SafeFileHandle[] TakeFiles()
    {
        var taken = files.ToArray();
        files.Clear();
        return taken;
    }

    public void Dispose()
    {
        socket.Dispose();
        foreach (var file in TakeFiles())
            file.Dispose();
    }

    private async Task<bool> FillAsync(Memory<byte> buffer, CancellationToken stop)
    {
        try
        {
            while (!buffer.IsEmpty)
            {
                var count = DescriptorSocket.Receive(socket.SafeHandle, buffer.Span, files);
                if (count == 0)
                    return false;
                if (count > 0)
                    buffer = buffer[count..];
                else
                    await WaitForBytesAsync(stop);
            }

            return true;
        }
        catch (SocketException failure)
        {
            throw new IOException($"read from the proxy's control socket: {failure.Message}", failure);
        }
    }

    /// <summary>A peek leaves the files in the socket. The caller may block, so it leaves the thread that polls sockets.</summary>
    private async Task WaitForBytesAsync(CancellationToken stop)
    {
        await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, stop);
        await Task.Yield();
    }
}
