using System.Runtime.InteropServices;

namespace Orchestrator.Linux;

/// <summary>Chooses what differs between the CPU architectures that orch runs on.</summary>
public static class ByArchitecture
{
    /// <summary>The value for the architecture of this process.</summary>
    /// <exception cref="PlatformNotSupportedException">orch does not run on it.</exception>
    public static T Choose<T>(T x64, T arm64) => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => x64,
        Architecture.Arm64 => arm64,
        var other => throw new PlatformNotSupportedException($"orch runs on x86-64 and arm64, but this process is for {other}."),
    };
}
