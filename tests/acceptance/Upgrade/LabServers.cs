namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>Makes a lab's hosts servers that ssh leads to, with a stand-in for systemd. The switch is the laptop.</summary>
internal static class LabServers
{
    /// <param name="work">Has the hosts' systems, so it has to outlive the lab.</param>
    /// <param name="installed">The program that the hosts' daemons run.</param>
    internal static async Task MakeServersAsync(this LabCluster lab, ScratchFolder work, string installed)
    {
        await CommandRunner.Machine.RunAsync($"ssh-keygen -q -t ed25519 -N '' -f {work.At("id_ed25519")}");
        var script = Checkout.At("tests/acceptance/Upgrade/Scripts/make-server");
        await Task.WhenAll(lab.Hosts.Append("switch").Select(
            host => lab.Inside(host).RunAsync($"{script} {work.Path} {host} {installed} {OrchBinary.Path}")));
    }

    /// <summary>Returns <c>orch node upgrade</c> to this tree's program, with host1 as the client's manager.</summary>
    /// <param name="work">Has the hosts' systems, so it has to outlive the lab.</param>
    internal static async Task<CommandRunner> PrepareUpgradeAsync(this LabCluster lab, ScratchFolder work)
    {
        await lab.MakeServersAsync(work, ReleasedBinary.Path);
        var program = OrchBinary.Path;
        if (File.Exists($"{program}.dll"))
        {
            // All development builds have the same launcher, which the command would take for the running program.
            program = work.At("orch");
            File.Copy(OrchBinary.Path, program);
            await File.AppendAllTextAsync(program, "\n");
        }

        var upgrade = lab.Inside("switch").With($"orch -H ssh://root@{lab.Address("host1")} node upgrade --yes --program {program}");
        return upgrade with { Timeout = Wait.Timeout * 3 };
    }
}
