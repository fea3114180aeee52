using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>eBPF programs (bpf(2)): those on cgroups, and the types of others.</summary>
public static unsafe partial class BpfProgram
{
    public const uint TypeCgroupDevice = 15;
    public const uint TypeTracepoint = 5;
    public const uint AttachCgroupDevice = 6;

    private const int ProgramLoad = 5;
    private const int ProgramAttach = 8;
    private const int ProgramGetFdById = 13;
    private const int ObjectGetInfoByFd = 15;
    private const uint AllowMulti = 2;

    private static readonly nint BpfNumber = ByArchitecture.Choose(x64: 321, arm64: 280);

    public static SafeFileHandle Load(uint type, ImmutableArray<ulong> instructions)
    {
        var attributes = stackalloc ulong[18];
        new Span<ulong>(attributes, 18).Clear();
        fixed (ulong* code = instructions.AsSpan())
        fixed (byte* license = "Apache-2.0\0"u8)
        {
            attributes[0] = type | ((ulong)instructions.Length << 32);
            attributes[1] = (ulong)code;
            attributes[2] = (ulong)license;
            var fd = syscall(BpfNumber, ProgramLoad, (nint)attributes, 144);
            return fd >= 0 ? new SafeFileHandle(fd, ownsHandle: true) : throw LinuxException.Last("bpf load a cgroup program");
        }
    }

    /// <summary>The program stays attached until the group is removed.</summary>
    public static void Attach(SafeFileHandle program, SafeFileHandle cgroup, uint attachType, string subject)
    {
        var attributes = stackalloc uint[32];
        new Span<uint>(attributes, 32).Clear();
        attributes[0] = (uint)cgroup.DangerousGetHandle();
        attributes[1] = (uint)program.DangerousGetHandle();
        attributes[2] = attachType;
        attributes[3] = AllowMulti;
        var result = syscall(BpfNumber, ProgramAttach, (nint)attributes, 128);
        GC.KeepAlive(cgroup);
        GC.KeepAlive(program);
        if (result == -1)
            throw LinuxException.Last($"bpf attach to {subject}");
    }

    /// <summary>The type of any process's program; null if it has been unloaded, or this process may not look at it.</summary>
    public static uint? FindType(uint id)
    {
        var attributes = stackalloc ulong[2] { id, 0 };
        var fd = syscall(BpfNumber, ProgramGetFdById, (nint)attributes, 2 * sizeof(ulong));
        if (fd < 0)
            return null;
        using var program = new SafeFileHandle(fd, ownsHandle: true);
        var type = 0u; // the first member of struct bpf_prog_info
        attributes[0] = (ulong)fd | ((ulong)sizeof(uint) << 32);
        attributes[1] = (ulong)&type;
        return syscall(BpfNumber, ObjectGetInfoByFd, (nint)attributes, 2 * sizeof(ulong)) == 0 ? type : null;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c);
}
