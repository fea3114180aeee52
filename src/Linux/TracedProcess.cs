using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Linux;

/// <summary>
/// A process that ptrace(2) holds, so that it collects its ended children without running on. The kernel offers no other way: it passes
/// them to the first process of the pid namespace when their parent ends. Only the thread that has attached may use the object.
/// </summary>
public sealed unsafe partial class TracedProcess
{
    private const nint Detach = 17;
    private const nint RunToSystemCall = 24;
    private const nint GetRegisters = 0x4204;
    private const nint SetRegisters = 0x4205;
    private const nint Seize = 0x4206;
    private const nint Interrupt = 0x4207;
    private const nint GetSystemCallInfo = 0x420e;
    private const nint MarkSystemCallStops = 1; // PTRACE_O_TRACESYSGOOD
    private const nint GeneralRegisters = 1; // NT_PRSTATUS
    private const nint Arm64CallNumber = 0x404; // NT_ARM_SYSTEM_CALL
    private const byte NoCall = 0;
    private const byte CallEntry = 1;
    private const byte CallExit = 2;
    private const int ChildSignal = 17;
    private const long WaitOptions = 0x40000001; // __WALL | WNOHANG

    private static readonly Layout Cpu = ByArchitecture.Choose(
        x64: new Layout(0xc000003e, Registers: 27, Counter: 16, InstructionBytes: 2, Arguments: [14, 13, 12, 7], Number: 15, Wait4: 61),
        arm64: new Layout(0xc00000b7, Registers: 34, Counter: 32, InstructionBytes: 4, Arguments: [0, 1, 2, 3], Number: null, Wait4: 260));

    private readonly int pid;
    private readonly SafeFileHandle pidFd;

    private TracedProcess(int pid, SafeFileHandle pidFd) => (this.pid, this.pidFd) = (pid, pidFd);

    /// <exception cref="LinuxException">The host forbids tracing, or the process has a tracer or has ended.</exception>
    public static TracedProcess Attach(int pid, SafeFileHandle pidFd)
    {
        var traced = new TracedProcess(pid, pidFd);
        traced.Call(Seize, 0, MarkSystemCallStops);
        traced.Call(Interrupt, 0, 0);
        return traced;
    }

    /// <summary>
    /// Puts calls of wait4(2) ahead of the process's next system call, until it has no ended child. It is then held before that call.
    /// </summary>
    /// <param name="mayWait">Asked while the process has not reached its next stop.</param>
    /// <exception cref="LinuxException">It has ended, made no system call in time, or is a 32-bit program.</exception>
    public void CollectChildren(Func<bool> mayWait)
    {
        // A process that computes makes its next call in its handler of SIGCHLD. Other signals are dropped.
        var stop = AwaitStop(mayWait);
        while (stop.Kind != CallEntry)
            stop = Resume(stop.Kind == NoCall ? ChildSignal : 0, mayWait);
        if (stop.Architecture != Cpu.Architecture)
            throw new LinuxException($"trace the 32-bit process {pid}", Errno.ENOEXEC);
        var original = new long[Cpu.Registers];
        Transfer(GetRegisters, GeneralRegisters, original.AsSpan());
        long collected;
        do
        {
            ReplaceCallByWait([.. original]);
            collected = RunTo(CallExit, mayWait).Result;
            RunTo(CallEntry, mayWait);
        }
        while (collected > 0);
        Transfer(SetRegisters, GeneralRegisters, original.AsSpan());
    }

    /// <summary>Lets the process go on. False: it is not held, for example because it is being killed.</summary>
    public bool TryDetach() => ptrace(Detach, pid, 0, 0) != -1;

    /// <summary>The program counter goes back to the call's instruction, so the process runs none of its own code afterwards.</summary>
    private void ReplaceCallByWait(long[] registers)
    {
        foreach (var (register, value) in Cpu.Arguments.Zip([-1, 0, WaitOptions, 0]))
            registers[register] = value;
        registers[Cpu.Counter] -= Cpu.InstructionBytes;
        if (Cpu.Number is { } number)
            registers[number] = Cpu.Wait4;
        else
            Transfer<int>(SetRegisters, Arm64CallNumber, [Cpu.Wait4]);
        Transfer(SetRegisters, GeneralRegisters, registers.AsSpan());
    }

    private StopInfo RunTo(byte kind, Func<bool> mayWait)
    {
        while (true)
        {
            if (Resume(signal: 0, mayWait) is var stop && stop.Kind == kind)
                return stop;
        }
    }

    private StopInfo Resume(int signal, Func<bool> mayWait)
    {
        Call(RunToSystemCall, 0, signal);
        return AwaitStop(mayWait);
    }

    /// <summary>It polls, because other threads of this process wait for any child, and may take the report of a stop.</summary>
    private StopInfo AwaitStop(Func<bool> mayWait)
    {
        var info = default(StopInfo);
        while (ptrace(GetSystemCallInfo, pid, sizeof(StopInfo), (nint)(&info)) == -1)
        {
            var error = LinuxException.Last($"wait for a system call of process {pid}");
            if (error.Errno != Errno.ESRCH || PidFd.WaitForExit(pidFd, TimeSpan.FromMilliseconds(1)) || !mayWait())
                throw error;
        }

        return info;
    }

    private void Transfer<T>(nint request, nint set, Span<T> values) where T : unmanaged
    {
        fixed (T* first = values)
        {
            var vector = stackalloc nint[] { (nint)first, values.Length * sizeof(T) }; // struct iovec
            Call(request, set, (nint)vector);
        }
    }

    private void Call(nint request, nint address, nint data)
    {
        if (ptrace(request, pid, address, data) == -1)
            throw LinuxException.Last($"ptrace {request} of process {pid}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint ptrace(nint request, int pid, nint address, nint data);

    /// <summary>The positions in <c>struct user_regs_struct</c>.</summary>
    /// <param name="Architecture">AUDIT_ARCH_*.</param>
    /// <param name="Number">The register with the call's number; null: the number is a register set of its own.</param>
    private sealed record Layout(
        uint Architecture, int Registers, int Counter, int InstructionBytes, int[] Arguments, int? Number, int Wait4);

    /// <summary>The beginning of <c>struct ptrace_syscall_info</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct StopInfo
    {
        [FieldOffset(0)] internal byte Kind;
        [FieldOffset(4)] internal uint Architecture;
        [FieldOffset(24)] internal long Number;
        [FieldOffset(24)] internal long Result;
    }
}
