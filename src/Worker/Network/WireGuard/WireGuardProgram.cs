namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The implementation of WireGuard in user space, for hosts whose kernel has none.</summary>
public static class WireGuardProgram
{
    public const string Name = "wireguard-go";

    /// <summary>Returns its path; null if it is not installed.</summary>
    public static string? Find() => (Environment.GetEnvironmentVariable("PATH") ?? "/usr/local/bin:/usr/bin").Split(':')
        .Where(directory => directory.StartsWith('/')).Select(directory => Path.Combine(directory, Name)).FirstOrDefault(File.Exists);
}
