using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// epoll(7): one thread waits for many descriptors. Other threads may only call <see cref="Wake"/> and <see cref="Add"/>.
/// </summary>
public sealed unsafe partial class Epoll : IDisposable
{
    private const int ControlAdd = 1;
    private const int ControlDelete = 2;
    private const uint In = 1;
    private const uint Out = 4;
    private const ulong WakeToken = ulong.MaxValue;
    private const int MaxEventBytes = 16;

    // struct epoll_event: 32 bits of events, then the token. Only x86-64 has no gap between them.
    private static readonly int TokenOffset = ByArchitecture.Choose(x64: 4, arm64: 8);
    private static readonly int EventSize = TokenOffset + sizeof(ulong);

    private readonly SafeFileHandle epoll;
    private readonly SafeFileHandle wake;

    public Epoll()
    {
        var fd = epoll_create1(KernelFile.CloseOnExec);
        if (fd < 0)
            throw LinuxException.Last("epoll_create1");
        epoll = new SafeFileHandle(fd, ownsHandle: true);
        wake = EventFd.Make();
        Add(wake, WakeToken);
    }

    /// <summary>A descriptor can be added only once. To wait for reading and writing, add a duplicate as well.</summary>
    public void Add(SafeFileHandle fd, ulong token, bool writing = false)
    {
        var item = stackalloc byte[MaxEventBytes];
        *(uint*)item = writing ? Out : In;
        *(ulong*)(item + TokenOffset) = token;
        if (epoll_ctl(epoll, ControlAdd, fd, item) == -1)
            throw LinuxException.Last("epoll_ctl add");
    }

    public void Remove(SafeFileHandle fd)
    {
        if (epoll_ctl(epoll, ControlDelete, fd, null) == -1)
            throw LinuxException.Last("epoll_ctl remove");
    }

    public void Wake() => EventFd.Raise(wake);

    /// <summary>
    /// Waits, and fills in the tokens of descriptors that are ready to read (or to write, as they were added) or were hung up. Returns
    /// their number, which is 0 after a mere <see cref="Wake"/> or the timeout.
    /// </summary>
    public int Wait(Span<ulong> tokens, TimeSpan? timeout = null)
    {
        var maxEvents = Math.Min(tokens.Length, 64);
        var events = stackalloc byte[64 * MaxEventBytes];
        int count;
        while ((count = epoll_wait(epoll, events, maxEvents, (int)(timeout?.TotalMilliseconds ?? -1))) == -1)
        {
            if (Marshal.GetLastPInvokeError() != Errno.EINTR)
                throw LinuxException.Last("epoll_wait");
        }
        var found = 0;
        for (var i = 0; i < count; i++)
        {
            var token = *(ulong*)(events + (i * EventSize) + TokenOffset);
            if (token != WakeToken)
            {
                tokens[found++] = token;
                continue;
            }
            _ = EventFd.Take(wake);
        }
        return found;
    }

    public void Dispose()
    {
        epoll.Dispose();
        wake.Dispose();
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_ctl(SafeFileHandle epoll, int operation, SafeFileHandle fd, byte* item);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_wait(SafeFileHandle epoll, byte* events, int maxEvents, int timeout);
}
