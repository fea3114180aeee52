using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Launch;

/// <summary>Launch steps in native memory, in the interpreter's format. The garbage collector touches none of it.</summary>
public sealed unsafe class LaunchProgram : IDisposable
{
    private const int ArenaChunk = 64 * 1024;
    private const int CloneArgsSize = 88;
    private const int OutputSize = 2 * sizeof(long);
    private const ushort JumpFlag = 0x100;
    private const ulong ClonePidFd = 0x1000;
    private const ulong CloneVm = 0x100;
    private const ulong CloneVfork = 0x4000;
    private const ulong CloneClearHandlers = 0x100000000;
    private const ulong CloneIntoCgroup = 0x200000000;
    private const ulong CloneParent = 0x8000;
    private const ulong CloneParentSetTid = 0x100000;

    private readonly ImmutableArray<LaunchStep> steps;
    private readonly IReadOnlyDictionary<string, int> files;
    private readonly Dictionary<string, nint> results = [];
    private readonly List<nint> chunks = [];
    private readonly Dictionary<object, long> encoded = new(ReferenceEqualityComparer.Instance);
    private readonly Record* records;
    private readonly long* status;
    private readonly SharedPages? outputs;
    private int* innerPid;
    private int* outerPid;
    private byte* processors;
    private byte* free;
    private int remaining;
    private int outputCount;

    public LaunchProgram(
        ImmutableArray<LaunchStep> steps, IReadOnlyDictionary<string, int> files, LaunchMemory memory = LaunchMemory.Shared)
    {
        this.steps = steps;
        this.files = files;
        records = (Record*)Allocate(steps.Length * sizeof(Record));
        if (memory == LaunchMemory.Copied)
            outputs = new SharedPages(OutputSize * (2 + steps.Count(s => s.Keep is not null)));
        status = (long*)AllocateOutput();
        var labels = new Dictionary<string, int>();
        for (var i = 0; i < steps.Length; i++)
        {
            if (steps[i].Label is { } label)
                labels.Add(label, i);
            if (steps[i].Keep is { } name)
                results.TryAdd(name, (nint)AllocateOutput());
        }
        for (var i = 0; i < steps.Length; i++)
            Encode(steps[i], records + i, labels);
    }

    /// <summary>Forks a child and runs the program in it. Throws when a step fails; then no process is left.</summary>
    /// <param name="namespaces">CLONE_NEW* flags of the namespaces to create.</param>
    /// <param name="cgroup">The v2 group in which the child starts.</param>
    /// <param name="among">The process in whose pid namespace the child starts; null: this process's.</param>
    public LaunchedProcess Run(ulong namespaces, int? cgroup, SafeFileHandle? among = null)
    {
        // The child shares our memory until it executes the program, and this thread waits for that. With CLONE_VM alone the kernel's OOM
        // killer could choose this process for the child's memory.
        var arguments = (ulong*)Allocate(CloneArgsSize);
        var pidFd = (int*)Allocate(sizeof(int));
        *pidFd = -1;
        outerPid = (int*)Allocate(sizeof(int));
        arguments[0] = namespaces | ClonePidFd | CloneParentSetTid | CloneVm | CloneVfork | CloneClearHandlers
            | (cgroup is null ? 0 : CloneIntoCgroup);
        arguments[1] = (ulong)pidFd;
        arguments[3] = (ulong)outerPid;
        arguments[4] = 0; // no exit signal: the pidfd reports the end
        arguments[10] = (ulong)(cgroup ?? 0);
        var context = (Context*)Allocate(sizeof(Context));
        *context = new Context { First = records, Status = status, CloneArguments = arguments, Size = CloneArgsSize };

        var pid = among is null ? RunHere(context) : RunAmong(context, among);
        if (pid < 0)
            throw new LinuxException("clone3", (int)-pid);
        var handle = new SafeFileHandle(*pidFd, ownsHandle: true);
        if (innerPid is not null && *innerPid > 0)
        {
            // The first child has done its work and ends. The process that it created is our child, too, so its pid cannot be reused.
            using (handle)
                PidFd.Wait(handle);
            pid = *innerPid;
            handle = PidFd.Open((int)pid);
        }
        if (Failure is not { } failure)
            return new LaunchedProcess((int)pid, handle);
        using (handle)
        {
            PidFd.Signal(handle, 9);
            PidFd.Wait(handle);
        }
        throw failure;
    }

    /// <summary>The process that runs the steps, for another thread that the process has woken while <see cref="Run"/> waits.</summary>
    public int RunningPid => innerPid is null ? *outerPid : *innerPid;

    /// <summary>The step that failed, if one has failed so far.</summary>
    public LaunchFailedException? Failure => status[0] == 0
        ? null
        : new LaunchFailedException(steps[(int)((Record*)status[1] - records)], (int)-status[0], KeptResults());

    private long RunAmong(Context* context, SafeFileHandle process)
    {
        ChildPidNamespace.Enter(process);
        try
        {
            return RunHere(context);
        }
        finally
        {
            ChildPidNamespace.Restore();
        }
    }

    private long RunHere(Context* context)
    {
        if (processors is null || !Linux.CpuAffinity.TryPin(processors))
            return Interpreter.Run(context);
        var pid = Interpreter.Run(context);
        Linux.CpuAffinity.Restore(processors);
        return pid;
    }

    /// <summary>
    /// Forks a child that shares no memory with this process and runs the program. The child may still be running it when this returns, and
    /// when this process has ended. The program needs <see cref="LaunchMemory.Copied"/> if this process wants to know its results or its
    /// failure.
    /// </summary>
    /// <param name="cgroup">The v2 group in which the child starts.</param>
    public LaunchedProcess Fork(ulong namespaces, int? cgroup = null)
    {
        var arguments = (ulong*)Allocate(CloneArgsSize);
        var pidFd = (int*)Allocate(sizeof(int));
        arguments[0] = namespaces | ClonePidFd | CloneClearHandlers | (cgroup is null ? 0 : CloneIntoCgroup);
        arguments[1] = (ulong)pidFd;
        arguments[10] = (ulong)(cgroup ?? 0);
        var context = (Context*)Allocate(sizeof(Context));
        *context = new Context { First = records, Status = status, CloneArguments = arguments, Size = CloneArgsSize };
        var pid = Interpreter.Run(context);
        if (pid < 0)
            throw new LinuxException("clone3", (int)-pid);
        var handle = new SafeFileHandle(*pidFd, ownsHandle: true);
        if (outputs is null || innerPid is null)
            return new LaunchedProcess((int)pid, handle);
        using (handle)
            PidFd.Wait(handle);
        return *innerPid > 0
            ? new LaunchedProcess(*innerPid, PidFd.Open(*innerPid))
            : throw (Exception?)Failure ?? new LinuxException("clone3", Errno.EAGAIN);
    }

    /// <summary>The result that a step kept under a name, after <see cref="Run"/>.</summary>
    public long Kept(string name) => *(long*)results[name];

    public void Dispose()
    {
        foreach (var chunk in chunks)
            NativeMemory.Free((void*)chunk);
        chunks.Clear();
        outputs?.Dispose();
    }

    private ImmutableDictionary<string, long> KeptResults() =>
        results.ToImmutableDictionary(r => r.Key, r => *(long*)r.Value);

    private void Encode(LaunchStep step, Record* record, Dictionary<string, int> labels)
    {
        record->Number = step.Call.Number();
        for (var i = 0; i < step.Tolerate.Length; i++)
            record->Tolerated[i] = (byte)step.Tolerate[i];
        for (var i = 0; i < step.Arguments.Length; i++)
        {
            record->Arguments[i] = Encode(step.Arguments[i]);
            if (step.Arguments[i].Kind == SyscallArgumentKind.Result)
                record->Flags |= (ushort)(1 << i);
        }
        if (step.JumpWhenZero is { } label)
        {
            record->Flags |= JumpFlag;
            record->Extra = (long)(records + labels[label]);
        }
        else if (step.Keep is { } name)
        {
            record->Extra = results[name];
        }
    }

    private long Encode(SyscallArgument operand) => operand.Kind switch
    {
        SyscallArgumentKind.Number => operand.Value,
        SyscallArgumentKind.Text => (long)Text((string)operand.Content!),
        SyscallArgumentKind.Bytes => (long)Copy(((ImmutableArray<byte>)operand.Content!).AsSpan()),
        SyscallArgumentKind.Texts => Once(operand.Content!, content => (long)Texts((ImmutableArray<string>)content)),
        SyscallArgumentKind.Pointers => (long)Filter((ImmutableArray<ulong>)operand.Content!),
        SyscallArgumentKind.Result => results[(string)operand.Content!],
        SyscallArgumentKind.File => files[(string)operand.Content!],
        SyscallArgumentKind.Processors => (long)(processors = processors is null ? Allocate(Linux.CpuAffinity.MaskSize) : processors),
        SyscallArgumentKind.CloneArguments => (long)InnerClone((ulong)operand.Value),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <summary>The inner process shares its memory with the outer one, or copies it, as between this process and the outer one.</summary>
    private ulong* InnerClone(ulong flags)
    {
        innerPid = (int*)AllocateOutput();
        var arguments = (ulong*)Allocate(CloneArgsSize);
        arguments[0] = flags | (outputs is null ? CloneVm | CloneVfork : 0) | CloneParent | CloneParentSetTid | CloneClearHandlers;
        arguments[3] = (ulong)innerPid;
        return arguments;
    }

    /// <summary>Encodes argv and environment only once for all paths at which the program is tried.</summary>
    private long Once(object content, Func<object, long> encode)
    {
        if (!encoded.TryGetValue(content, out var address))
            encoded.Add(content, address = encode(content));
        return address;
    }

    private byte* Text(string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        var into = Allocate(length + 1);
        Encoding.UTF8.GetBytes(text, new Span<byte>(into, length));
        return into;
    }

    private byte* Texts(ImmutableArray<string> texts)
    {
        var into = (byte**)Allocate((texts.Length + 1) * sizeof(byte*));
        for (var i = 0; i < texts.Length; i++)
            into[i] = Text(texts[i]);
        return (byte*)into;
    }

    private byte* Filter(ImmutableArray<ulong> instructions)
    {
        var into = (ulong*)Allocate(2 * sizeof(ulong));
        into[0] = (ulong)instructions.Length;
        into[1] = (ulong)Copy(MemoryMarshal.AsBytes(instructions.AsSpan()));
        return (byte*)into;
    }

    private byte* Copy(ReadOnlySpan<byte> content)
    {
        var into = Allocate(content.Length);
        content.CopyTo(new Span<byte>(into, content.Length));
        return into;
    }

    /// <summary>Allocates memory for a result of the program, which this process can read.</summary>
    private byte* AllocateOutput() => outputs is null ? Allocate(OutputSize) : outputs.Start + (OutputSize * outputCount++);

    private byte* Allocate(int size)
    {
        size = (Math.Max(size, 1) + 15) & ~15;
        if (size > remaining)
        {
            remaining = Math.Max(size, ArenaChunk);
            free = (byte*)NativeMemory.AllocZeroed((nuint)remaining);
            chunks.Add((nint)free);
        }
        var result = free;
        free += size;
        remaining -= size;
        return result;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Record
    {
        public ushort Number;
        public ushort Flags;
        public fixed byte Tolerated[4];
        public fixed long Arguments[6];
        public long Extra;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Context
    {
        public Record* First;
        public long* Status;
        public ulong* CloneArguments;
        public long Size;
    }
}
