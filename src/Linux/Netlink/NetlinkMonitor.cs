using System.Buffers.Binary;
using System.Net.Sockets;

namespace Orchestrator.Linux.Netlink;

/// <summary>
/// A subscription to the kernel's notifications about changes, netlink(7). One thread at a time may use it.
/// </summary>
public sealed class NetlinkMonitor : IDisposable
{
    private const int SolSocket = 1;
    private const int SoAttachFilter = 26;

    private readonly NetlinkSocket netlink;
    private readonly Socket poller;
    private readonly CancellationTokenSource closing = new();
    private Task readable = Task.CompletedTask;
    private int overflowed;

    private NetlinkMonitor(NetlinkSocket netlink)
    {
        this.netlink = netlink;
        poller = new Socket(new SafeSocketHandle(netlink.Descriptor, ownsHandle: false));
    }

    /// <summary>Subscribes to changes of links, forwarding entries, and IPv4 neighbours, addresses, routes, rules and settings.</summary>
    /// <param name="own">Sockets whose changes need no notification. The kernel does not name the cause of every change.</param>
    public static NetlinkMonitor OpenRoute(params ReadOnlySpan<NetlinkSocket> own) => Open(NetlinkFamily.Route, [1, 3, 5, 7, 8, 24], own);

    /// <summary>Subscribes to changes of IPv4 and IPv6 addresses.</summary>
    public static NetlinkMonitor OpenAddresses() => Open(NetlinkFamily.Route, [5, 9], []);

    /// <summary>Subscribes to changes in nf_tables.</summary>
    public static NetlinkMonitor OpenNftables(params ReadOnlySpan<NetlinkSocket> own) => Open(NetlinkFamily.Netfilter, [7], own);

    /// <summary>Subscribes to changes of IPsec associations and policies.</summary>
    public static NetlinkMonitor OpenIpsec(params ReadOnlySpan<NetlinkSocket> own) => Open(NetlinkFamily.Ipsec, [3, 4], own);

    /// <summary>Lets a monitor from <see cref="OpenRoute"/> also report IPv6 addresses, routes, rules and settings.</summary>
    public void FollowIpv6()
    {
        const int solNetlink = 270, addMembership = 1;
        foreach (var group in (ReadOnlySpan<int>)[9, 11, 19, 25])
            poller.SetRawSocketOption(solNetlink, addMembership, BitConverter.GetBytes(group));
    }

    /// <summary>Completes when <see cref="Drain"/> has something to read, or the monitor is disposed.</summary>
    public Task WaitAsync() => readable = readable.IsCompleted ? PeekAsync(closing.Token) : readable;

    /// <summary>Passes on the queued notifications. Returns false if the kernel has dropped some because the queue was full.</summary>
    public bool Drain(NetlinkSocket.Receive receiver) => netlink.ReadQueued(receiver) & (Interlocked.Exchange(ref overflowed, 0) == 0);

    public void Dispose()
    {
        closing.Cancel();
        readable.GetAwaiter().GetResult();
        poller.Dispose();
        netlink.Dispose();
        closing.Dispose();
    }

    private static NetlinkMonitor Open(NetlinkFamily family, ReadOnlySpan<int> groups, ReadOnlySpan<NetlinkSocket> own)
    {
        var monitor = new NetlinkMonitor(NetlinkSocket.Open(family));
        try
        {
            monitor.Ignore(own);
            monitor.netlink.Subscribe(groups);
            return monitor;
        }
        catch
        {
            monitor.Dispose();
            throw;
        }
    }

    /// <summary>Lets the kernel drop the notifications that these sockets cause, so that they cannot fill the queue.</summary>
    private unsafe void Ignore(ReadOnlySpan<NetlinkSocket> sockets)
    {
        const ushort loadWord = 0x20, jumpIfEqual = 0x15, leave = 0x06;
        var program = stackalloc ulong[sockets.Length + 3];
        program[0] = Instruction(loadWord, 0, 12);
        for (var i = 0; i < sockets.Length; i++) // a socket filter loads words in network byte order
            program[i + 1] = Instruction(jumpIfEqual, sockets.Length - i, BinaryPrimitives.ReverseEndianness(sockets[i].PortId));
        program[sockets.Length + 1] = Instruction(leave, 0, uint.MaxValue);
        program[sockets.Length + 2] = Instruction(leave, 0, 0);
        Span<byte> header = stackalloc byte[16]; // struct sock_fprog
        BinaryPrimitives.WriteInt64LittleEndian(header, sockets.Length + 3);
        BinaryPrimitives.WriteInt64LittleEndian(header[8..], (long)program);
        poller.SetRawSocketOption(SolSocket, SoAttachFilter, header);

        static ulong Instruction(ushort code, int skipIfTrue, uint value) => code | ((ulong)(byte)skipIfTrue << 16) | ((ulong)value << 32);
    }

    private async Task PeekAsync(CancellationToken stop)
    {
        try
        {
            await poller.ReceiveAsync(new byte[1], SocketFlags.Peek, stop).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            // The kernel reports a full queue once, as ENOBUFS.
            Volatile.Write(ref overflowed, 1);
        }
        catch (OperationCanceledException)
        {
            // The monitor is being disposed.
        }
    }
}
