using System.Collections.Immutable;

namespace Orchestrator.Runtime.Spec;

/// <summary>
/// A system call filter. The first rule whose conditions hold decides; if there is none, <see cref="DefaultAction"/> does.
/// </summary>
public sealed record OciSeccomp
{
    /// <summary><c>SCMP_ACT_…</c> as in libseccomp.</summary>
    public required string DefaultAction { get; init; }

    public uint? DefaultErrnoRet { get; init; }
    public ImmutableArray<string> Architectures { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<string> Flags { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<OciSyscall> Syscalls { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>An entry of the OCI spec's <c>linux.seccomp.syscalls</c>: the action for the named system calls.</summary>
public sealed record OciSyscall
{
    public ImmutableArray<string> Names { get; init => field = value.IsDefault ? [] : value; } = [];
    public required string Action { get; init; }
    public uint? ErrnoRet { get; init; }

    /// <summary>All conditions must hold.</summary>
    public ImmutableArray<OciSyscallArg> Args { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>A comparison of one system call argument with a value, which narrows a seccomp rule.</summary>
public sealed record OciSyscallArg
{
    public uint Index { get; init; }
    public ulong Value { get; init; }

    /// <summary>For <c>SCMP_CMP_MASKED_EQ</c>: the value that the argument must have after masking with <see cref="Value"/>.</summary>
    public ulong ValueTwo { get; init; }

    public required string Op { get; init; }
}
