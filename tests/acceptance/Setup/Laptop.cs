using Orchestrator.Tests.Acceptance.Upgrade;

namespace Orchestrator.Tests.Acceptance.Setup;

/// <summary>A lab's switch as the laptop of a team whose servers are the lab's hosts, with the real ssh and sudo.</summary>
internal sealed class Laptop(LabCluster lab, ScratchFolder work)
{
    /// <summary>The flags with which setup and replace ask nothing and install nothing.</summary>
    internal static string Unattended => $"--yes --program {OrchBinary.Path}";

    internal CommandRunner Shell { get; } =
        lab.Inside("switch").With($"env -u ORCH_HOST -u DOCKER_HOST -C {work.Path} HOME=/var/root") with { Timeout = Wait.Timeout * 3 };

    internal static async Task<Laptop> PrepareAsync(LabCluster lab, ScratchFolder work)
    {
        await CommandRunner.Machine.RunAsync($"chmod 755 {work.Path}");
        await lab.MakeServersAsync(work, OrchBinary.Path);
        return new(lab, work);
    }

    /// <summary>Runs a script as root on a server.</summary>
    internal Task<string> OnAsync(string host, string script) => lab.Inside(host).WithInput(script).RunAsync("sh -e");

    internal int CountLogins(string host) =>
        File.ReadLines(work.At($"{host}.sshd")).Count(line => line.StartsWith("Accepted", StringComparison.Ordinal));
}
