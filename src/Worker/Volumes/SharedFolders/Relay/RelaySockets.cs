using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// The connection between two relays. The client sends a frame with the folder's id, and the server one with a refusal or without text.
/// After that the client's bytes are the mount's own. The server's stay in frames, so that an empty one can announce its stop.
/// A client that has reclaimed its locks says so on a second connection, and gets a frame when the grace period has ended.
/// </summary>
internal static class RelaySockets
{
    internal const int HeaderBytes = sizeof(int), MaxFrameBytes = 64 << 10;

    /// <summary>Precedes the folder's id on the second connection.</summary>
    internal const string Reclaimed = "reclaimed ";

    private const int Tcp = 6, UserTimeout = 18;
    private const int IdleSeconds = 10, ProbeSeconds = 5, Probes = 3;

    internal static TimeSpan ConnectTimeout => TimeSpan.FromSeconds(5);

    /// <summary>The end of a connection, which its peer or its owner has caused.</summary>
    internal static bool IsDisconnect(Exception failure) =>
        failure is IOException or SocketException or AuthenticationException or OperationCanceledException or ObjectDisposedException;

    internal static Socket Listen(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.Delete(path);
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        return listener;
    }

    /// <summary>A node that has vanished loses its connection after the last probe.</summary>
    internal static NetworkStream Open(Socket tcp)
    {
        tcp.NoDelay = true;
        tcp.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        tcp.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
        tcp.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, ProbeSeconds);
        tcp.SetRawSocketOption(Tcp, UserTimeout, BitConverter.GetBytes((IdleSeconds + (ProbeSeconds * Probes)) * 1000));
        return new(tcp, ownsSocket: true);
    }

    /// <param name="frame">Its content begins after <see cref="HeaderBytes"/>.</param>
    internal static ValueTask WriteFrameAsync(Stream to, Memory<byte> frame, CancellationToken stop)
    {
        BinaryPrimitives.WriteInt32BigEndian(frame.Span, frame.Length - HeaderBytes);
        return to.WriteAsync(frame, stop);
    }

    internal static ValueTask WriteTextAsync(Stream to, string text, CancellationToken stop) =>
        WriteFrameAsync(to, (byte[])[0, 0, 0, 0, .. Encoding.UTF8.GetBytes(text)], stop);

    /// <summary>Returns the content, which is in the buffer.</summary>
    internal static async ValueTask<Memory<byte>> ReadFrameAsync(Stream from, Memory<byte> buffer, CancellationToken stop)
    {
        await from.ReadExactlyAsync(buffer[..HeaderBytes], stop);
        var length = BinaryPrimitives.ReadInt32BigEndian(buffer.Span);
        if (length < 0 || length > buffer.Length)
            throw new IOException($"a frame has {length} bytes");
        await from.ReadExactlyAsync(buffer[..length], stop);
        return buffer[..length];
    }

    internal static async Task<string> ReadTextAsync(Stream from, CancellationToken stop) =>
        Encoding.UTF8.GetString((await ReadFrameAsync(from, new byte[1024], stop)).Span);

    /// <summary>Runs the two directions of a connection until one of them ends.</summary>
    internal static async Task UntilFirstEndsAsync(CancellationToken stop, params Func<CancellationToken, Task>[] parts)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = Array.ConvertAll(parts, part => part(ends.Token));
        var first = await Task.WhenAny(running);
        await ends.CancelAsync();
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }
}
