using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// Network namespaces as files, network_namespaces(7). Call methods that change the calling thread's namespace on a
/// <see cref="NamespaceThread"/>.
/// </summary>
public static partial class Namespaces
{
    private const int CloneNewNet = 0x40000000;
    private const ulong MsBind = 4096;
    private const int MntDetach = 2;
    private const int OReadOnly = 0;
    private const int OCloexec = 0x80000;
    private const string MountInfoPath = "/proc/self/mountinfo";
    private const string OwnPath = "/proc/self/ns/net";
    private const string CurrentPath = "/proc/thread-self/ns/net";

    private static string? ownLink;

    [ThreadStatic] private static bool mayHaveLeft;

    /// <summary>Moves the calling thread into a new, empty network namespace and returns its handle.</summary>
    public static SafeFileHandle UnshareNetwork()
    {
        if (unshare(CloneNewNet) == -1)
            throw LinuxException.Last("unshare network namespace");
        mayHaveLeft = true;
        return OpenCurrent();
    }

    /// <summary>The calling thread's network namespace.</summary>
    public static SafeFileHandle OpenCurrent() => Open(CurrentPath);

    public static SafeFileHandle Open(string path)
    {
        var handle = open(path, OReadOnly | OCloexec);
        if (handle.IsInvalid)
            throw LinuxException.Last($"open namespace {path}");
        return handle;
    }

    /// <summary>Moves the calling thread into the namespace.</summary>
    public static void EnterNetwork(SafeFileHandle ns)
    {
        if (setns(ns, CloneNewNet) == -1)
            throw LinuxException.Last("setns network namespace");
        mayHaveLeft = true;
    }

    /// <summary>The namespace of the process, which is that of its first thread.</summary>
    internal static SafeFileHandle OpenOwn() => Open(OwnPath);

    /// <summary>Whether the calling thread is outside of that. For a thread that has not moved, this makes no system call.</summary>
    internal static bool HasLeftOwn() =>
        mayHaveLeft = mayHaveLeft && new FileInfo(CurrentPath).LinkTarget != (ownLink ??= new FileInfo(OwnPath).LinkTarget);

    /// <summary>Mounts the namespace on a file, which keeps it alive.</summary>
    public static void Pin(SafeFileHandle ns, string path)
    {
        using (new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0))
        {
        }

        if (mount($"/proc/self/fd/{ns.DangerousGetHandle()}", path, null, MsBind, 0) == -1)
        {
            var error = LinuxException.Last($"bind namespace to {path}");
            File.Delete(path);
            throw error;
        }
    }

    /// <summary>Removes that file. The namespace ends with its last process and handle. A missing file is not an error.</summary>
    public static void Unpin(string path)
    {
        // If a daemon crashed between two steps, there may be several mounts on the file.
        while (umount2(path, MntDetach) == 0)
        {
        }

        var errno = Marshal.GetLastPInvokeError();
        if (errno is not (Errno.EINVAL or Errno.ENOENT))
            throw new LinuxException($"unmount namespace {path}", errno);
        File.Delete(path);
    }

    /// <summary>The files below the directory on which a namespace is mounted.</summary>
    public static IReadOnlyList<string> PinnedBelow(string directory)
        => [.. File.ReadLines(MountInfoPath).Select(line => ParseNamespaceMount(line)).OfType<string>()
            .Where(path => path.StartsWith(directory + "/", StringComparison.Ordinal)).Distinct(StringComparer.Ordinal)];

    /// <summary>Field 5 of a mountinfo line, proc_pid_mountinfo(5), when the mount is a namespace.</summary>
    public static string? ParseNamespaceMount(string line)
    {
        var separator = line.IndexOf(" - ", StringComparison.Ordinal);
        if (separator < 0 || !line.AsSpan(separator + 3).StartsWith("nsfs "))
            return null;
        var fields = line.Split(' ', 6);
        return fields.Length < 6 ? null : fields[4].Replace("\\040", " ", StringComparison.Ordinal);
    }

    /// <summary>The number that identifies the network namespace of a socket during this boot (SO_NETNS_COOKIE).</summary>
    public static ulong ReadCookie(Socket socket)
    {
        const int SocketLevel = 1, NetnsCookie = 71;
        Span<byte> cookie = stackalloc byte[sizeof(ulong)];
        socket.GetRawSocketOption(SocketLevel, NetnsCookie, cookie);
        return BitConverter.ToUInt64(cookie);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unshare(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setns(SafeFileHandle fd, int kind);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mount(string source, string target, string? type, ulong flags, nint data);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int umount2(string target, int flags);
}
