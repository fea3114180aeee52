using System.Collections.Immutable;

namespace Orchestrator.Runtime.Launch;

/// <summary>One system call that the new process makes before it becomes the container's program.</summary>
/// <param name="Name">The call and its subject, which begin the error message (<c>mount overlay on /…</c>).</param>
public sealed record LaunchStep(string Name, SystemCall Call, params ImmutableArray<SyscallArgument> Arguments)
{
    /// <summary>errno values (1 to 255, four at most) that do not fail the launch.</summary>
    public ImmutableArray<int> Tolerate { get; init; } = [];

    /// <summary>The error message for invalid arguments (EINVAL, ENOTDIR).</summary>
    public string? WhenInvalid { get; init; }

    /// <summary>Keeps the result under this name, for <see cref="SyscallArgument.Result"/> and <see cref="LaunchProgram.Kept"/>.</summary>
    public string? Keep { get; init; }

    /// <summary>The label of the next step if the result is 0, as in the child of a clone.</summary>
    public string? JumpWhenZero { get; init; }

    /// <summary>The name of this step as the target of a jump.</summary>
    public string? Label { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}

/// <summary>The form of a launch step's argument, which decides how the launch program turns it into a machine word.</summary>
public enum SyscallArgumentKind
{
    Number,
    Text,
    Bytes,
    Texts,
    Result,
    File,
    Pointers,
    CloneArguments,
    Processors,
}

/// <summary>One argument of a system call: a number, or memory that belongs to the program.</summary>
public readonly record struct SyscallArgument(SyscallArgumentKind Kind, long Value, object? Content)
{
    public static implicit operator SyscallArgument(long number) => new(SyscallArgumentKind.Number, number, null);

    /// <summary>Address of the text, zero-terminated; null is a null pointer.</summary>
    public static implicit operator SyscallArgument(string? text) =>
        text is null ? (SyscallArgument)0L : new SyscallArgument(SyscallArgumentKind.Text, 0, text);

    /// <summary>Address of these bytes; the kernel may write into them.</summary>
    public static SyscallArgument Bytes(ImmutableArray<byte> content) => new(SyscallArgumentKind.Bytes, 0, content);

    /// <summary>Address of a null-terminated array of texts (argv, envp).</summary>
    public static SyscallArgument Texts(ImmutableArray<string> content) => new(SyscallArgumentKind.Texts, 0, content);

    /// <summary>Address of a length (16 bits, padded to 8 bytes) and a pointer to the bytes: sock_fprog.</summary>
    public static SyscallArgument Filter(ImmutableArray<ulong> instructions) => new(SyscallArgumentKind.Pointers, 0, instructions);

    /// <summary>
    /// Address of the arguments of a clone3 inside the program, with these CLONE_* flags. The process that it creates is a child of the
    /// launching process, which then treats it as the launched one.
    /// </summary>
    public static SyscallArgument InnerClone(ulong flags) => new(SyscallArgumentKind.CloneArguments, (long)flags, null);

    /// <summary>Size of what <see cref="InnerClone"/> points to.</summary>
    public const long CloneSize = 88;

    /// <summary>The result that an earlier step kept under the name.</summary>
    public static SyscallArgument Result(string name) => new(SyscallArgumentKind.Result, 0, name);

    /// <summary>
    /// Address of a mask of the CPUs that the launching thread may use. A program with this operand stays on one CPU, together
    /// with that thread, until the step that uses the mask. The thread waits for its child anyway, while a child on another CPU might
    /// have to wait for a busy thread there.
    /// </summary>
    public static SyscallArgument Processors { get; } = new(SyscallArgumentKind.Processors, 0, null);

    /// <summary>Size of what <see cref="Processors"/> points to.</summary>
    public const long ProcessorsSize = Linux.CpuAffinity.MaskSize;

    /// <summary>A descriptor that the launching process opened beforehand under the name.</summary>
    public static SyscallArgument File(string name) => new(SyscallArgumentKind.File, 0, name);
}
