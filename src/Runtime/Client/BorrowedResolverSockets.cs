using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>
/// Keeps the UDP sockets of the containers' resolvers open while the shim becomes another program, so that queries wait in them and are not
/// refused. The daemon takes the sockets without the shim's help, because released shims close them and cannot pass them on.
/// </summary>
public sealed class BorrowedResolverSockets : IDisposable
{
    private readonly List<SafeFileHandle> sockets = [];

    /// <exception cref="IOException">The shim has ended, or a security module forbids the access.</exception>
    /// <exception cref="UnauthorizedAccessException">This process lacks CAP_SYS_PTRACE.</exception>
    public void Borrow(SafeFileHandle process, int pid)
    {
        foreach (var path in Directory.GetFileSystemEntries($"/proc/{pid}/fd"))
        {
            // Only sockets are copied: closing a copy of another file could release a lock.
            if (new FileInfo(path).LinkTarget?.StartsWith("socket:", StringComparison.Ordinal) != true
                || PidFd.CopyDescriptor(process, int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture)) is not { } copy)
                continue;
            if (IsResolver(copy))
                sockets.Add(copy);
            else
                copy.Dispose();
        }
    }

    /// <exception cref="ShimException">The shim is lost, or its release takes no sockets.</exception>
    public async Task HandOverAsync(ShimConnection shim, CancellationToken stop)
    {
        foreach (var chunk in sockets.Chunk(DescriptorSocket.MaxFiles))
        {
            var request = new ShimMessage(ReadOnlyMemory<byte>.Empty, [.. chunk]);
            await foreach (var reply in shim.ExchangeAsync(DnsOperations.ServiceName, DnsOperations.Inherit, request, stop))
                reply.Close();
        }
    }

    public void Dispose() => sockets.ForEach(socket => socket.Dispose());

    private static bool IsResolver(SafeFileHandle file)
    {
        using var handle = new SafeSocketHandle(file.DangerousGetHandle(), ownsHandle: false);
        try
        {
            using var socket = new Socket(handle);
            return socket is { AddressFamily: AddressFamily.InterNetwork, SocketType: SocketType.Dgram, LocalEndPoint: IPEndPoint local }
                && local.Address.Equals(DnsRules.Address);
        }
        catch (SocketException)
        {
            return false; // the shim has used the descriptor's number for another file since it was listed
        }
    }
}
