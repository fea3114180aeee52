using System.Net;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// A packet socket that sends ARP probes on one link (RFC 5227) and collects the replies. The other host's kernel replies. A probe has no
/// source address, so neither its reverse path filter nor its firewall applies.
/// </summary>
public sealed partial class ArpProbe : IDisposable
{
    private const int AfPacket = 17;
    private const int SockDgram = 2;
    private const int PollIn = 1;
    private const int LinkAddressLength = 20;
    private const int PacketLength = 28;

    private readonly SafeFileHandle fd;

    private ArpProbe(SafeFileHandle fd, int link) => (this.fd, Link) = (fd, link);

    /// <summary>The interface index.</summary>
    public int Link { get; }

    /// <summary>Opens the socket in the calling thread's network namespace.</summary>
    public static ArpProbe Open(int link)
    {
        var descriptor = socket(AfPacket, SockDgram | KernelFile.CloseOnExec | KernelFile.NonBlocking, 0);
        if (descriptor == -1)
            throw LinuxException.Last("open packet socket");
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (bind(handle, LinkAddress(link, PhysicalAddress.None), LinkAddressLength) == 0)
            return new(handle, link);
        var error = LinuxException.Last($"bind packet socket to link {link}");
        handle.Dispose();
        throw error;
    }

    /// <summary>Asks the host with the MAC <paramref name="to"/> whether it has the address.</summary>
    /// <param name="size">The packet is padded to this length, which the other host's kernel ignores.</param>
    public void Send(PhysicalAddress from, PhysicalAddress to, IPAddress address, int size = PacketLength)
    {
        byte[] request = [0, 1, 8, 0, 6, 4, 0, 1, .. from.GetAddressBytes(), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, .. address.GetAddressBytes()];
        Array.Resize(ref request, Math.Max(size, PacketLength));
        if (sendto(fd, request, request.Length, 0, LinkAddress(Link, to), LinkAddressLength) == -1)
            throw LinuxException.Last($"send ARP probe for {address}");
    }

    /// <summary>The addresses for which a reply has arrived since the last call.</summary>
    public HashSet<IPAddress> TakeReplies()
    {
        var found = new HashSet<IPAddress>();
        while (Receive(TimeSpan.Zero) is { } address)
            found.Add(address);
        return found;
    }

    /// <summary>Blocks until a packet arrives. Returns the address of the first queued reply; null if only other packets came.</summary>
    public IPAddress? Receive(TimeSpan timeout)
    {
        Span<int> wanted = [(int)fd.DangerousGetHandle(), PollIn]; // struct pollfd
        _ = poll(wanted, 1, (int)Math.Ceiling(timeout.TotalMilliseconds)); // after a failure the queue is empty, as after a timeout
        var packet = new byte[PacketLength];
        while (recv(fd, packet, packet.Length, 0) is >= 0 and var length)
        {
            if (length == PacketLength && packet[7] == 2)
                return new IPAddress(packet.AsSpan(14, 4));
        }

        return null;
    }

    public void Dispose() => fd.Dispose();

    // struct sockaddr_ll, with the protocol ETH_P_ARP
    private static byte[] LinkAddress(int link, PhysicalAddress mac)
    {
        byte[] address = [AfPacket, 0, 8, 6, .. BitConverter.GetBytes(link), 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0];
        mac.GetAddressBytes().CopyTo(address, 12);
        return address;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socket(int domain, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int poll(Span<int> descriptors, nuint count, int milliseconds);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int bind(SafeFileHandle fd, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint sendto(
        SafeFileHandle fd, ReadOnlySpan<byte> data, nint length, int flags, ReadOnlySpan<byte> address, int addressLength);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recv(SafeFileHandle fd, Span<byte> data, nint length, int flags);
}
