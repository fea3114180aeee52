using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>loop(4): a file as a block device.</summary>
public static partial class LoopDevice
{
    private const nuint GetFree = 0x4c82, Configure = 0x4c0a;

    /// <summary>struct loop_config has the file's descriptor first, and lo_flags in its struct loop_info64.</summary>
    private const int ConfigBytes = 304, FlagsOffset = 60, AutoClear = 4;

    /// <summary>Mounts the file system in a file. The kernel frees the device when its last mount has ended.</summary>
    public static void Mount(string image, string target, string type, string options)
    {
        using var control = KernelFile.Open("/dev/loop-control", KernelFile.ReadWrite);
        using var file = KernelFile.Open(image, KernelFile.ReadWrite);
        Span<byte> config = stackalloc byte[ConfigBytes];
        config.Clear();
        MemoryMarshal.Write(config, (int)file.DangerousGetHandle());
        MemoryMarshal.Write(config[FlagsOffset..], AutoClear);
        while (true)
        {
            var number = ioctl(control, GetFree, []);
            if (number < 0)
                throw LinuxException.Last("find a free loop device");
            var path = FormattableString.Invariant($"/dev/loop{number}");
            using var device = KernelFile.Open(path, KernelFile.ReadWrite);
            if (ioctl(device, Configure, config) == 0)
            {
                Mounts.Mount(path, target, type, 0, options);
                return;
            }

            // EBUSY: another process has taken the device since it was free.
            if (Marshal.GetLastPInvokeError() != Errno.EBUSY)
                throw LinuxException.Last($"attach {image} to {path}");
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle fd, nuint request, Span<byte> argument);
}
