using Orchestrator.Lab;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Integration.Lab;

/// <summary>A lab's host behaves as a machine of its own, which can lose its power and its network.</summary>
public sealed class HostTests(HostTests.ThreeHosts hosts) : IClassFixture<HostTests.ThreeHosts>
{
    private readonly LabCluster lab = hosts.Lab;

    public sealed class ThreeHosts() : SharedLab(3, "--apart", "--memory", "host3=1g", "--disk", "host3=300m");

    [Fact]
    public async Task A_host_has_a_name_a_network_processes_and_runtime_state_of_its_own()
    {
        Assert.Equal("host2\n", await In("host2", "hostname"));
        Assert.Equal("eth0\nlo\n", await In("host2", "sh", "-c", "ls /sys/class/net | grep -v ^or"));
        Assert.Contains($"{lab.Address("host2")}/24", await In("host2", "ip", "-4", "addr", "show", "eth0"), StringComparison.Ordinal);
        Assert.Equal("orch\n", await In("host2", "ls", "/run"));
        var processes = await In("host2", "ps", "axo", "pid,args");
        Assert.Contains($"1 orch-lab {lab.Name} host2", processes, StringComparison.Ordinal);
        Assert.Single(processes.Split('\n'), l => l.Contains(" daemon ", StringComparison.Ordinal));
        Assert.Equal("0::/system\n", (await In("host2", "grep", "^0:", "/proc/self/cgroup")));
        Assert.Contains($"{lab.Address("host3")} host3\n", await In("host2", "cat", "/etc/hosts"), StringComparison.Ordinal);
        Assert.NotEqual(await In("host1", "readlink", "/proc/self/ns/net"), await In("host2", "readlink", "/proc/self/ns/net"));
    }

    [Fact]
    public async Task A_host_changes_the_system_directories_only_for_itself_and_shares_the_users_folders()
    {
        using var folder = new ScratchFolder();
        string[] own = [.. ((string[])["", "/etc", "/opt", "/srv", "/usr/bin", "/var/lib"]).Select(top => $"{top}/orch-{lab.Name}")];
        await In("host1", ["mkdir", .. own, folder.At("shared")]);
        await In("host1", "orch", "run", "--rm", "-v", $"{own[4]}-source:/data", "busybox", "true");
        await lab.PowerOffAsync("host1");
        await lab.PowerOnAsync("host1");

        await In("host1", ["ls", .. own, $"{own[4]}-source"]);
        Assert.DoesNotContain([.. own, $"{own[4]}-source"], Path.Exists);
        Assert.NotEqual(0, (await lab.InsideAsync("host2", "ls", own[1])).ExitCode);
        await In("host2", "rmdir", folder.At("shared"));
    }

    [Fact]
    public async Task A_host_has_the_memory_and_the_disk_that_it_was_given()
    {
        Assert.Equal("1073741824\n", await In("host3", "orch", "info", "--format", "{{.MemTotal}}"));
        Assert.InRange(new DriveInfo(new LabPaths(lab.Root, lab.Name).Data("host3")).TotalSize, 250 << 20, 300 << 20);
    }

    [Fact]
    public async Task Hosts_filter_reverse_paths_as_distributions_do_and_are_no_routers()
    {
        var settings = await Task.WhenAll(lab.Hosts.Select(
            host => In(host, "sh", "-c", "cd /proc/sys/net/ipv4; cat conf/all/rp_filter conf/eth0/rp_filter ip_forward")));
        Assert.Equal(["2\n2\n0\n", "0\n1\n0\n", "0\n2\n0\n"], settings);
    }

    [Fact]
    public async Task A_hosts_firewall_admits_containers_only_to_open_ports_and_the_labs_network_to_all()
    {
        foreach (var port in (string[])["2376", "9000"])
            await In("host2", "sh", "-c", $"busybox httpd -p {port} -h /etc </dev/null >/dev/null 2>&1");

        await In("host1", "curl", "-fsS", "-m60", $"http://{lab.Address("host2")}:9000/hosts");
        Assert.Equal(0, await ConnectFromContainerAsync(2376, seconds: 60));
        Assert.Equal(1, await ConnectFromContainerAsync(9000, seconds: 1));
        await In("host2", StockNetwork.Allow("tcp", 9000));
        Assert.Equal(0, await ConnectFromContainerAsync(9000, seconds: 60));
        Assert.Contains(
            "policy drop", await In("host2", "nft", "list", "chain", "ip", StockHost.FirewallTable, "forward"), StringComparison.Ordinal);

        async Task<int> ConnectFromContainerAsync(int port, int seconds) => (await lab.OrchAsync(
            "host2", "run", "--rm", "busybox", "busybox", "nc", "-w", $"{seconds}", lab.Address("host2"), $"{port}")).ExitCode;
    }

    [Fact]
    public async Task An_address_outside_of_the_lab_is_unreachable_at_once()
    {
        var asked = await lab.InsideAsync("host1", "busybox", "nc", "-w", "60", "192.0.2.1", "80");
        Assert.Equal(1, asked.ExitCode);
        Assert.Contains("unreachable", asked.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_line_finds_the_hosts_own_daemon_inside_and_by_env_outside()
    {
        Assert.Equal("host2", (await In("host2", "orch", "info", "--format", "{{.Name}}")).Trim());
        var env = (await lab.LabAsync("env", "host3")).Succeeded().Output;
        var printed = await Shell.RunAsync("sh", ["-ec", $"{env}exec {lab.Command("env")[0]} info --format '{{{{.Name}}}}'"]);
        Assert.Equal("host3", printed.Succeeded().Output.Trim());
        var other = await Shell.RunAsync(
            lab.Command("exec")[0], lab.Command("exec", "host2", "--", "orch", "info", "--format", "{{.Name}}")[1..],
            environment: new Dictionary<string, string> { ["ORCH_HOST"] = $"unix://{lab.Socket("host1")}" });
        Assert.Equal("host2", other.Succeeded().Output.Trim());
    }

    [Fact]
    public async Task Exec_hands_over_stdin_output_folder_and_exit_code()
    {
        var ran = await Shell.RunAsync(
            lab.Command("exec")[0], lab.Command("exec", "host1", "--", "sh", "-c", "cat; pwd; echo wrong >&2; exit 7")[1..], "said\n");
        Assert.Equal((7, $"said\n{Directory.GetCurrentDirectory()}\n", "wrong\n"), (ran.ExitCode, ran.Output, ran.Error));
        Assert.Equal(137, (await lab.InsideAsync("host1", "sh", "-c", "kill -9 $$")).ExitCode);
        var missing = await lab.InsideAsync("host1", "no-such-program");
        Assert.Equal((127, "exec: \"no-such-program\": executable file not found in $PATH\n"), (missing.ExitCode, missing.Error));
        var nobody = await lab.InsideAsync("host9", "true");
        Assert.Equal(1, nobody.ExitCode);
        Assert.Contains("there is no host 'host9'", nobody.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_person_at_a_terminal_works_in_a_host_and_a_key_interrupts_the_program_alone()
    {
        var shell = await Terminal.RunAsync(lab.Command("exec", "host2", "--", "sh", "-i"),
            Terminal.Type("echo $((6*7)).; stty size\n"), Terminal.Expect("42."), Terminal.Expect("33 101"),
            Terminal.Type("sh -c 'echo sleeps$((1+1)); exec sleep 1000'\n"), Terminal.Expect("sleeps2"), Terminal.Type("\u0003"),
            Terminal.Type("echo $(hostname).; exit 9\n"), Terminal.Expect("host2."));
        Assert.True(shell.ExitCode == 9, shell.Output);
    }

    [Fact]
    public async Task A_cut_host_reaches_nobody_and_is_reached_by_nobody_until_it_is_healed()
    {
        Assert.Equal("1>2 1>3 2>1 2>3 3>1 3>2", await ConnectivityAsync());
        await lab.CutAsync("host1");
        Assert.Equal("2>3 3>2", await ConnectivityAsync());
        Assert.Contains("host1 192.168.200.11 running all", await ListAsync(), StringComparison.Ordinal);
        (await lab.LabAsync("cut", "host2", "--from", "host3")).Succeeded();
        Assert.Equal("", await ConnectivityAsync());
        await lab.HealAsync("host1");
        Assert.Equal("1>2 1>3 2>1 3>1", await ConnectivityAsync());
        Assert.Contains("host3 192.168.200.13 running host2", await ListAsync(), StringComparison.Ordinal);
        (await lab.LabAsync("heal")).Succeeded();
        Assert.Equal("1>2 1>3 2>1 2>3 3>1 3>2", await ConnectivityAsync());
        Assert.Equal(1, (await lab.LabAsync("cut", "host2", "--from", "host2")).ExitCode);
    }

    [Fact]
    public async Task A_power_cut_ends_everything_in_the_host_at_once_and_leaves_its_disk()
    {
        await In("host2", "orch", "run", "-d", "--name", "work", "busybox", "sleep", "1000");
        await In("host2", "sh", "-c", "setsid sleep 1234567 >/dev/null 2>&1 & touch /run/gone");
        var inside = LabNamespaces.Inside(lab.State.Host("host2").Holder!.Namespaces.Select(n => ("host2", n)))
            .Select(ProcessIdentity.FromPid).ToList();
        Assert.True(inside.Count >= 4, "the first process, the daemon, the container and the sleeper are in the host");
        await lab.PowerOffAsync("host2");
        Assert.Contains("host2 192.168.200.12 stopped", await ListAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain(inside, p => p.IsAlive);
        Assert.Equal(1, (await lab.InsideAsync("host2", "true")).ExitCode);
        Assert.NotEqual(0, (await lab.InsideAsync("host1", "busybox", "ping", "-c1", "-W1", lab.Address("host2"))).ExitCode);

        await lab.PowerOnAsync("host2");
        Assert.Equal("work Exited", (await In("host2", "orch", "ps", "-a", "--format", "{{.Names}} {{slice .Status 0 6}}")).Trim());
        Assert.Equal("orch\n", await In("host2", "ls", "/run"));
        Assert.Equal("work\n", await In("host2", "orch", "start", "work"));
        Assert.Contains("Up ", await In("host2", "orch", "ps"), StringComparison.Ordinal);
        (await lab.InsideAsync("host1", "busybox", "ping", "-c1", lab.Address("host2"))).Succeeded();
    }

    [Fact]
    public async Task A_daemon_may_be_restarted_or_crash_while_its_containers_go_on()
    {
        await In("host3", "orch", "run", "-d", "--name", "lasting", "busybox", "sleep", "1000");
        var pid = await In("host3", "orch", "inspect", "--format", "{{.State.Pid}}", "lasting");
        var daemon = lab.DaemonPid("host3");
        await lab.CrashDaemonsAsync("host3", "host1");
        Assert.NotEqual(daemon, lab.DaemonPid("host3"));
        await lab.RestartDaemonsAsync("host3");
        Assert.Equal(pid, await In("host3", "orch", "inspect", "--format", "{{.State.Pid}}", "lasting"));
        Assert.Contains("Stopped", lab.DaemonLog("host3"), StringComparison.Ordinal);
        await lab.KillDaemonAsync("host3");
        Assert.Contains("host3 192.168.200.13 no daemon", await ListAsync(), StringComparison.Ordinal);
        await lab.StartDaemonsAsync("host3");
        Assert.Equal(pid, await In("host3", "orch", "inspect", "--format", "{{.State.Pid}}", "lasting"));
    }

    [Fact]
    public async Task Images_come_from_archives_and_from_other_hosts()
    {
        Assert.Contains(
            "busybox:latest", await In("host3", "orch", "images", "--format", "{{.Repository}}:{{.Tag}}"), StringComparison.Ordinal);
        var archive = Path.Combine(lab.Root, "named.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox("named:1"), TestContext.Current.CancellationToken);
        (await lab.LabAsync("load", "--host", "host1", archive)).Succeeded();
        File.Delete(archive);
        Assert.Contains("named:1", await In("host1", "orch", "images", "--format", "{{.Repository}}:{{.Tag}}"), StringComparison.Ordinal);
        Assert.DoesNotContain("named", await In("host2", "orch", "images"), StringComparison.Ordinal);
        Assert.Contains("host3: Loaded image: named:1", (await lab.LabAsync("load", "--from", "host1", "named:1")).Succeeded().Output,
            StringComparison.Ordinal);
        Assert.Contains("named:1", await In("host2", "orch", "images", "--format", "{{.Repository}}:{{.Tag}}"), StringComparison.Ordinal);
        var none = await lab.LabAsync("load", "--from", "host1", "nothing:2");
        Assert.Equal(1, none.ExitCode);
        Assert.Contains("there is no file nothing:2", none.Error, StringComparison.Ordinal);
    }

    private async Task<string> In(string host, params string[] command) => (await lab.InsideAsync(host, command)).Succeeded().Output;

    private async Task<string> ListAsync() =>
        string.Join('\n', (await lab.LabAsync("ls", "--format", "{{.Host}} {{.Address}} {{.State}} {{.Cuts}}")).Succeeded().Output
            .Split('\n').Select(l => l.Trim()));

    /// <summary>The connectivity between all pairs of hosts.</summary>
    private async Task<string> ConnectivityAsync()
    {
        var pairs = from a in Enumerable.Range(1, 3) from b in Enumerable.Range(1, 3) where a != b select (a, b);
        var asked = await Task.WhenAll(pairs.Select(async p =>
            (p.a, p.b, Ran: await lab.InsideAsync($"host{p.a}", "busybox", "ping", "-c1", "-W3", lab.Address($"host{p.b}")))));
        return string.Join(' ', asked.Where(r => r.Ran.ExitCode == 0).Select(r => $"{r.a}>{r.b}"));
    }
}
