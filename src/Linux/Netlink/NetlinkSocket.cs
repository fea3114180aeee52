using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux.Netlink;

/// <summary>A netlink family, netlink(7).</summary>
public enum NetlinkFamily
{
    Route = 0,
    SocketDiagnostics = 4,
    Ipsec = 6,
    Netfilter = 12,
    Generic = 16,
}

/// <summary>
/// A netlink socket in the network namespace of the thread that opened it. Not thread-safe. The families used here do their work inside
/// <c>send</c> and always report errors. So this class requests no acknowledgements, an empty queue after <c>send</c> means success, and
/// nothing ever blocks.
/// </summary>
public sealed partial class NetlinkSocket : IDisposable
{
    private const int AfNetlink = 16;
    private const int SockRaw = 3;
    private const int SockCloexec = 0x80000;
    private const int SolNetlink = 270;
    private const int NetlinkCapAck = 10;
    private const int NetlinkExtAck = 11;
    private const int NetlinkGetStrictCheck = 12;
    private const int SolSocket = 1;
    private const int SoSndBufForce = 32;
    private const int SoRcvBufForce = 33;
    private const int MsgDontWait = 0x40;
    private const int MsgTrunc = 0x20;
    private const ushort MessageError = 2;
    private const ushort MessageDone = 3;
    private const ushort FlagDumpInterrupted = 0x10;
    private const ushort FlagCapped = 0x100;
    private const ushort FlagAckAttributes = 0x200;
    private const ushort ErrorText = 1;

    private const int MaxReplyLength = 64 * 1024;
    private const int MaxDumpAttempts = 5;

    private readonly SafeFileHandle fd;

    private NetlinkSocket(SafeFileHandle handle) => fd = handle;

    /// <summary>One reply message of a dump or query.</summary>
    public delegate void Receive(NetlinkReader.Message message);

    /// <summary>The number by which notifications name this socket as their cause.</summary>
    internal uint PortId => field = field != 0 ? field : Bind(groups: 0);

    internal nint Descriptor => fd.DangerousGetHandle();

    /// <summary>Opens a socket in the calling thread's network namespace.</summary>
    public static NetlinkSocket Open(NetlinkFamily family)
    {
        var descriptor = socket(AfNetlink, SockRaw | SockCloexec, (int)family);
        if (descriptor == -1)
            throw LinuxException.Last($"open netlink socket {family}");
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        var one = 1;
        setsockopt(handle, SolNetlink, NetlinkExtAck, one, sizeof(int));
        setsockopt(handle, SolNetlink, NetlinkCapAck, one, sizeof(int));
        setsockopt(handle, SolNetlink, NetlinkGetStrictCheck, one, sizeof(int));
        // A rule set is one datagram, so the buffers are enlarged to hold thousands of backends. Without CAP_NET_ADMIN in the initial user
        // namespace the default sizes stay.
        setsockopt(handle, SolSocket, SoSndBufForce, 8 << 20, sizeof(int));
        setsockopt(handle, SolSocket, SoRcvBufForce, 4 << 20, sizeof(int));
        return new NetlinkSocket(handle);
    }

    /// <summary>
    /// Sends the requests and returns the first error. Requests after a failing one are still tried (rtnetlink) or all undone (nf_tables).
    /// </summary>
    public LinuxException? TryExecute(NetlinkBatch batch)
    {
        if (batch.IsEmpty)
            return null;
        return Exchange(batch, static _ => { });
    }

    /// <summary>
    /// Sends the requests and throws the first error, described by the request's operation. Errors with a number in
    /// <paramref name="ignoredErrors"/> are ignored.
    /// </summary>
    public void Execute(NetlinkBatch batch, params ReadOnlySpan<int> ignoredErrors)
    {
        if (!batch.IsEmpty && Exchange(batch, static _ => { }, ignoredErrors) is { } error)
            throw error;
    }

    /// <summary>
    /// Sends a dump request and returns the parsed replies. A dump that a change has interrupted may lack entries, so it is repeated.
    /// </summary>
    /// <param name="parse">Null: the reply is left out.</param>
    public List<T> List<T>(Action<NetlinkBatch> request, Func<NetlinkReader.Message, T?> parse)
    {
        var batch = new NetlinkBatch();
        request(batch);
        for (var attempt = 1; ; attempt++)
        {
            var found = new List<T>();
            var interrupted = false;
            Query(batch, message =>
            {
                interrupted |= (message.Flags & FlagDumpInterrupted) != 0;
                if (parse(message) is { } item)
                    found.Add(item);
            });
            if (!interrupted || attempt == MaxDumpAttempts)
                return found;
        }
    }

    /// <summary>Sends a dump or get request and passes each reply to <paramref name="receiver"/>.</summary>
    public void Query(NetlinkBatch batch, Receive receiver)
    {
        var error = Exchange(batch, receiver);
        if (error is not null)
            throw error;
    }

    public void Dispose() => fd.Dispose();

    /// <summary>Joins multicast groups, whose numbers are 1 to 32.</summary>
    internal void Subscribe(ReadOnlySpan<int> groups)
    {
        var mask = 0u;
        foreach (var group in groups)
            mask |= 1u << (group - 1);
        Bind(mask);
    }

    /// <summary>Passes on the queued notifications. Returns false if the kernel has dropped some.</summary>
    internal bool ReadQueued(Receive receiver)
    {
        for (var isComplete = true; ; isComplete = false)
        {
            if (Read(new NetlinkBatch(), receiver, []) is not { } error)
                return isComplete;
            if (error.Errno != Errno.ENOBUFS)
                throw error;
        }
    }

    /// <summary>Returns the port ID that the kernel has chosen.</summary>
    private uint Bind(uint groups)
    {
        Span<uint> address = [AfNetlink, 0, groups]; // struct sockaddr_nl
        var length = address.Length * sizeof(uint);
        // A socket that has sent something has its port ID already.
        var isBound = getsockname(fd, ref address[0], ref length) == 0 && address[1] != 0;
        address[2] = groups;
        return (isBound && groups == 0) || (bind(fd, address[0], length) == 0 && getsockname(fd, ref address[0], ref length) == 0)
            ? address[1]
            : throw LinuxException.Last("bind netlink socket");
    }

    private LinuxException? Exchange(NetlinkBatch batch, Receive receiver, ReadOnlySpan<int> ignoredErrors = default) =>
        send(fd, MemoryMarshal.GetReference(batch.Bytes), (nuint)batch.Bytes.Length, 0) == -1
            ? LinuxException.Last($"{batch.Operation(1)}: netlink send")
            : Read(batch, receiver, ignoredErrors);

    private LinuxException? Read(NetlinkBatch batch, Receive receiver, ReadOnlySpan<int> ignoredErrors)
    {
        var receive = ArrayPool<byte>.Shared.Rent(MaxReplyLength);
        try
        {
            return ReadReplies(batch, receive, receiver, ignoredErrors);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(receive);
        }
    }

    private LinuxException? ReadReplies(NetlinkBatch batch, byte[] receive, Receive receiver, ReadOnlySpan<int> ignoredErrors)
    {
        LinuxException? first = null;
        while (true)
        {
            var count = recv(fd, ref receive[0], (nuint)receive.Length, MsgDontWait | MsgTrunc);
            if (count == -1)
            {
                var errno = Marshal.GetLastPInvokeError();
                if (errno == Errno.EINTR)
                    continue;
                return errno == Errno.EAGAIN ? first : first ?? new LinuxException($"{batch.Operation(1)}: netlink receive", errno);
            }

            if (count > receive.Length)
                return first ?? new LinuxException($"{batch.Operation(1)}: a netlink answer of {count} bytes is too long", 0);
            var reader = new NetlinkReader(receive.AsSpan(0, (int)count));
            while (reader.NextMessage(out var message))
            {
                if (message.Type is MessageError or MessageDone)
                    first ??= ReadError(batch, message) is { } error && !ignoredErrors.Contains(error.Errno) ? error : null;
                else
                    receiver(message);
            }
        }
    }

    private static LinuxException? ReadError(NetlinkBatch batch, NetlinkReader.Message message)
    {
        var errno = message.Body.Length >= 4 ? -BinaryPrimitives.ReadInt32LittleEndian(message.Body) : 0;
        if (errno == 0)
            return null;
        var operation = batch.Operation(message.Sequence);
        return ReadErrorText(message) is { Length: > 0 } text
            ? new LinuxException($"{operation} ({text})", errno)
            : new LinuxException(operation, errno);
    }

    private static string? ReadErrorText(NetlinkReader.Message message)
    {
        const int errorHeader = 4 + NetlinkBatch.HeaderLength;
        if ((message.Flags & FlagAckAttributes) == 0 || message.Type != MessageError || message.Body.Length < errorHeader)
            return null;
        var skip = (message.Flags & FlagCapped) != 0
            ? errorHeader
            : 4 + ((BinaryPrimitives.ReadInt32LittleEndian(message.Body[4..]) + 3) & ~3);
        var attributes = new NetlinkReader(message.Body[Math.Clamp(skip, 0, message.Body.Length)..]);
        while (attributes.NextAttribute(out var type, out var value))
        {
            if (type == ErrorText)
                return NetlinkReader.Text(value);
        }

        return null;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socket(int domain, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setsockopt(SafeFileHandle fd, int level, int name, in int value, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int bind(SafeFileHandle fd, in uint address, int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int getsockname(SafeFileHandle fd, ref uint address, ref int length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint send(SafeFileHandle fd, in byte data, nuint length, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recv(SafeFileHandle fd, ref byte data, nuint length, int flags);
}
