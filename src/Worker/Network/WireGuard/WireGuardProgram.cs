using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The implementation of WireGuard in user space, for hosts whose kernel has none.</summary>
public static class WireGuardProgram
{
    public const string Name = "wireguard-go";

    /// <summary>Returns its path; null if it is not installed.</summary>
    public static string? Find() => ChildEnvironment.FindProgram(Name);
}
