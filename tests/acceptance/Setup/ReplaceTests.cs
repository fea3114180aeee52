namespace Orchestrator.Tests.Acceptance.Setup;

public sealed class ReplaceTests
{
    private const string Nodes = "orch node ls --format '{{.Hostname}} {{.Status}}'";

    [Fact]
    public async Task The_contexts_own_server_is_replaced_alive_and_dead()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(4, "--apart", "--no-firewall");
        var shell = (await Laptop.PrepareAsync(lab, work)).Shell;
        await shell.RunAsync($"orch setup {Laptop.Unattended} {Login(1)} {Login(2)} {Login(3)}");
        await shell.ShowsAsync($"orch setup {Laptop.Unattended} --dry-run {Login(4)}", "Add 1 server to the cluster of the context host1");
        await shell.RunAsync("orch node update --label-add disk=ssd host1");
        await shell.RunAsync("orch service create --name db --init --constraint node.labels.disk==ssd --mount source=data,target=/data "
            + "busybox:latest sleep 1d");
        await shell.RunAsync("orch exec db sh -c 'echo row >/data/rows'");
        await shell.RunAsync("orch service create --name old --init --constraint node.labels.disk==ssd --mount source=left,target=/data "
            + "busybox:latest sleep 1d");
        await shell.RunAsync("orch exec old touch /data/file");
        await shell.RunAsync("orch service rm old");
        await shell.EventuallyAsync("orch ps --all --format '{{.Names}}'", "^db[^\n]*$");
        await shell.RefusedAsync($"orch node replace {Laptop.Unattended} host1 {Login(4)}", "volume left is only on.*Nothing was changed");
        await shell.RunAsync("orch volume rm --force left");

        await shell.ShowsAsync($"orch node replace {Laptop.Unattended} host1 {Login(4)}", "disk=ssd.*has replaced host1. The cluster has 3");
        await shell.ShowsAsync(Nodes, "^host2 Ready\nhost3 Ready\nhost4 Ready$");
        await shell.EventuallyAsync("orch exec db cat /data/rows", "^row$");

        await lab.PowerOffAsync("host4");
        await shell.EventuallyAsync(Nodes, "host4 Down.*is not available as a manager");
        await shell.RefusedAsync("orch swarm leave --force", "ssh cannot log in");
        await shell.RefusedAsync($"orch node replace {Laptop.Unattended} host4 {Login(1)}", "only up-to-date copy of the volume data");
        await shell.RunAsync($"orch node replace {Laptop.Unattended} --force host4 {Login(1)}");
        await shell.ShowsAsync("orch info --format '{{.Name}} {{.Swarm.Managers}} {{.Swarm.Nodes}}'", "^host1 3 3$");

        string Login(int number) => $"root@{lab.Address($"host{number}")}";
    }

    [Fact]
    public async Task Setup_opens_the_firewalls_that_keep_the_managers_from_electing_a_leader()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(3, "--no-firewall");
        var laptop = await Laptop.PrepareAsync(lab, work);
        foreach (var host in lab.Hosts)
            await laptop.OnAsync(host, "ufw allow 22/tcp; ufw --force enable");
        await lab.CrashDaemonsAsync("host1", "host2");

        var logins = string.Join(' ', lab.Hosts.Select(host => $"root@{lab.Address(host)}"));
        await laptop.Shell.ShowsAsync($"orch setup --yes {logins}", "have no leader.*accepts 2377/tcp.*4789/udp.*The cluster is ready");
    }
}
