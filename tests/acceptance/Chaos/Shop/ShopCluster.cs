using System.Text.RegularExpressions;
using Orchestrator.Tests.Acceptance.Chaos.Checking;

namespace Orchestrator.Tests.Acceptance.Chaos.Shop;

/// <summary>A lab with three managers and the settings of a production cluster.</summary>
/// <param name="binary">The program that the hosts run at first.</param>
/// <param name="disks">Null: a power cut does not lose the page cache.</param>
internal sealed class ShopCluster(LabCluster lab, string binary, LabDisks? disks)
{
    internal const string BackupPassword = "the password of the backups";

    internal const string FloatingAddress = "192.168.200.50";

    private string unlockKey = "";
    private string viewerToken = "";

    internal LabCluster Lab => lab;

    internal LabDisks Disks => disks ?? throw new InvalidOperationException("the hosts have no disks of their own");

    internal IReadOnlyList<string> Hosts { get; } = lab.Hosts;

    /// <summary>The program of each host's daemon, and of the commands against it.</summary>
    internal Dictionary<string, string> Binaries { get; } = lab.Hosts.ToDictionary(host => host, _ => binary);

    /// <summary>It also runs <c>uploads.yml</c>.</summary>
    internal bool HasSharedFolder { get; init; }

    /// <summary>It has a floating address, and its stacks are under a deployer's disk quota.</summary>
    internal bool HasAddressAndQuota { get; init; }

    /// <summary>The kinds of writes that the clients send.</summary>
    internal RequestKind[] Writes => HasSharedFolder ? [RequestKind.Write, RequestKind.Upload] : [RequestKind.Write];

    /// <summary>The manager that gets the operator's commands.</summary>
    internal string Manager { get; set; } = "host1";

    internal CommandRunner Orch => On(Manager);

    internal CommandRunner Viewer => lab.Inside("switch").With("orch").WithVariable("ORCH_TOKEN", viewerToken);

    internal CommandRunner On(string host) => new([Binaries[host], "-H", $"unix://{lab.Socket(host)}"]);

    internal string[] Others(string host) => [.. Hosts.Where(other => other != host)];

    internal async Task ConfigureAsync(ShopFolder folder)
    {
        var receiver = $"{lab.State.Gateway}:8000";
        await lab.Inside("switch").SpawnAsync($"busybox httpd -f -p {receiver} -h {folder.At("receiver")}");
        await Orch.WithInput(BackupPassword).RunAsync("secret create backup_password -");
        await Orch.WithInput("the password of the swarm's backups").RunAsync("secret create swarm_password -");
        // On a machine that needs longer timeouts, a daemon's restart also takes longer.
        await Orch.RunAsync($"swarm update --dispatcher-heartbeat {TestTimeout.Default.TotalSeconds / 30:F0}s --node-lost-after 15s");
        await Orch.RunAsync(
            "swarm update --encrypt --autolock --rebalance auto --task-history-limit 2 "
            + $"--notify http://{receiver}/cgi-bin/notify --notify-after 10s "
            + $"--backup-to {folder.At("swarm-backups")} --backup-password swarm_password --backup-schedule @hourly");
        unlockKey = await Orch.RunAsync("swarm unlock-key --quiet");
        viewerToken = Regex.Match(await Orch.RunAsync("user create ann --role viewer"), @"orchuser-\S+").Value;
        await Orch.RunAsync("registry enable");
        if (!HasAddressAndQuota)
            return;
        await Orch.RunAsync($"swarm update --floating-address {FloatingAddress}");
        await Orch.RunAsync("user create bob --role deployer --stack shop --stack media --quota disk=2g");
    }

    /// <summary>The worker must have a copy of the state.</summary>
    internal async Task TakeOverAsync(string worker)
    {
        await On(worker).WithInput(unlockKey).EventuallyAsync("swarm takeover --force");
        Manager = worker;
    }

    internal async Task RotateUnlockKeyAsync() => unlockKey = await Orch.RunAsync("swarm unlock-key --rotate --quiet");

    internal async Task RestartDaemonAsync(string host, string flags = "")
    {
        await lab.Control(Binaries[host], "restart").RunAsync($"{flags} {host}");
        await UnlockAsync(host);
    }

    internal async Task RebootAsync(string host, Func<Task> outage)
    {
        await lab.Control(Binaries[host], "shutdown").RunAsync(host);
        await outage();
        await lab.PowerOnAsync(host);
        await UnlockAsync(host);
    }

    internal async Task CutPowerAsync(string[] hosts, Func<Task> outage)
    {
        await (disks?.PowerOffAsync(hosts) ?? lab.PowerOffAsync(hosts));
        await outage();
        await (disks?.PowerOnAsync(hosts) ?? lab.PowerOnAsync(hosts));
        await Task.WhenAll(hosts.Select(UnlockAsync));
    }

    /// <param name="peers">None: clients lose the host too.</param>
    internal async Task CutNetworkAsync(string host, string[] peers, Func<Task> outage)
    {
        await lab.CutAsync(host, peers);
        await outage();
        await lab.HealAsync();
    }

    internal async Task UnlockAsync(CommandRunner daemon)
    {
        if (await daemon.RunAsync("info --format {{.Swarm.LocalNodeState}}") == "locked")
            await daemon.WithInput(unlockKey).RunAsync("swarm unlock");
    }

    private Task UnlockAsync(string host) => UnlockAsync(On(host));
}
