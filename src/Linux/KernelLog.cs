using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>Reads the messages that the kernel logs from now on (Documentation/ABI/testing/dev-kmsg). It needs CAP_SYSLOG.</summary>
public sealed unsafe partial class KernelLog : IDisposable
{
    private const string Device = "/dev/kmsg";
    private const int NoControllingTerminal = 0x100, SeekEnd = 2, MaxRecordBytes = 8192;

    private readonly SafeFileHandle file = KernelFile.Open(Device, KernelFile.ReadOnly | KernelFile.NonBlocking | NoControllingTerminal);

    /// <exception cref="LinuxException">The host is a container, in which the device is forbidden, missing or a terminal.</exception>
    public KernelLog()
    {
        if (lseek(file, 0, SeekEnd) >= 0)
            return;
        var failure = LinuxException.Last($"seek {Device}");
        file.Dispose();
        throw failure;
    }

    /// <summary>The records since the previous call, without those that the kernel has overwritten. It does not block.</summary>
    public List<string> ReadNew()
    {
        var records = new List<string>();
        var buffer = stackalloc byte[MaxRecordBytes];
        while (true)
        {
            var count = read(file, buffer, MaxRecordBytes);
            if (count > 0)
                records.Add(Encoding.UTF8.GetString(buffer, (int)count));
            else if (count == 0 || Marshal.GetLastPInvokeError() == Errno.EAGAIN)
                return records;
            else if (Marshal.GetLastPInvokeError() is not (Errno.EPIPE or Errno.EINTR))
                throw LinuxException.Last($"read {Device}");
        }
    }

    public void Dispose() => file.Dispose();

    [LibraryImport("libc", SetLastError = true)]
    private static partial long lseek(SafeFileHandle fd, long offset, int whence);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(SafeFileHandle fd, byte* into, nint count);
}
