using Orchestrator.Linux;

namespace Orchestrator.Runtime.Seccomp;

/// <summary>A CPU architecture for which profiles are compiled.</summary>
/// <param name="Architecture">Its GOARCH name, which the conditions of rules use.</param>
/// <param name="Calls">The system calls of its own programs.</param>
/// <param name="CallsOf32Bit">The system calls of the 32-bit programs that it also runs.</param>
public sealed record SeccompPlatform(string Architecture, SyscallTable Calls, SyscallTable CallsOf32Bit)
{
    public static SeccompPlatform X64 { get; } = new("amd64", SyscallTable.X86Of64Bit, SyscallTable.X86Of32Bit);

    public static SeccompPlatform Arm64 { get; } = new("arm64", SyscallTable.ArmOf64Bit, SyscallTable.ArmOf32Bit);

    /// <summary>That of this process.</summary>
    public static SeccompPlatform Own { get; } = ByArchitecture.Choose(X64, Arm64);
}
