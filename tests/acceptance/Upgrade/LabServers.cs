namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>Makes a lab's hosts servers that ssh leads to, with a stand-in for systemd. The switch is the laptop.</summary>
internal static class LabServers
{
    /// <param name="work">Has the hosts' systems, so it has to outlive the lab.</param>
    /// <param name="installed">The program that the hosts' daemons run.</param>
    internal static async Task MakeServersAsync(this LabCluster lab, ScratchFolder work, string installed)
    {
        await CommandRunner.Machine.RunAsync($"ssh-keygen -q -t ed25519 -N '' -f {work.At("id_ed25519")}");
        await Task.WhenAll(lab.Hosts.Append("switch").Select(host => lab.MakeServerAsync(work, host, installed)));
    }

    /// <summary>Carries out the reboots that the hosts' stand-ins for systemctl request, during the command. Returns the hosts.</summary>
    internal static async Task<List<string>> ServeRebootsAsync(this LabCluster lab, ScratchFolder work, Task command)
    {
        var rebooted = new List<string>();
        for (; !command.IsCompleted; await Wait.SecondsAsync(0.2))
        {
            foreach (var host in lab.Hosts.Where(host => File.Exists(work.At($"{host}.reboot"))))
            {
                File.Delete(work.At($"{host}.reboot"));
                await lab.ShutDownAsync(host);
                await lab.PowerOnAsync(host);
                await lab.MakeServerAsync(work, host, OrchBinary.Path);
                rebooted.Add(host);
            }
        }

        return rebooted;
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

    private static Task<string> MakeServerAsync(this LabCluster lab, ScratchFolder work, string host, string installed) => lab.Inside(host)
        .RunAsync($"{Checkout.At("tests/acceptance/Upgrade/Scripts/make-server")} {work.Path} {host} {installed} {OrchBinary.Path}");
}
