using Orchestrator.Cli.Commands;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Unit.Server.Lab;

public sealed class LabUpPlanTests
{
    private static readonly LabPaths Paths = new("/var/lib/orch-lab", "lab");

    [Theory]
    [InlineData(1, null, 1)]
    [InlineData(2, null, 1)]
    [InlineData(3, null, 3)]
    [InlineData(9, null, 3)]
    [InlineData(5, 5, 5)]
    [InlineData(5, 2, 2)]
    public void The_first_hosts_are_managers(int hosts, int? managers, int expected)
    {
        var state = LabUpPlan.Make(Paths, new(hosts) { Managers = managers }, "boot");
        Assert.Equal(Enumerable.Range(1, hosts).Select(i => ($"host{i}", $"192.168.200.{10 + i}", i <= expected)),
            state.Hosts.Select(h => (h.Name, h.Address, h.Manager)));
        Assert.Equal("192.168.200.1", state.Gateway.ToString());
        Assert.False(state.Complete);
    }

    [Fact]
    public void A_speed_is_kept_or_refused()
    {
        Assert.Equal(3, LabUpPlan.Make(Paths, new(1) { Speed = 3 }, "boot").Speed);
        Assert.Equal(
            "--speed 4 must be from 1 to 3",
            Assert.Throws<CommandException>(() => LabUpPlan.Make(Paths, new(1) { Speed = 4 }, "boot")).Message);
    }

    [Fact]
    public void The_size_of_one_host_has_priority_over_that_of_all()
    {
        var state = LabUpPlan.Make(Paths, new(3) { Memory = ["host2=1g", "512m"], Disk = ["host3=100M"] }, "boot");

        Assert.Equal([512 << 20, 1 << 30, 512 << 20], state.Hosts.Select(host => host.Memory));
        Assert.Equal([null, null, 100 << 20], state.Hosts.Select(host => host.Disk));
    }

    [Fact]
    public void All_wrong_sizes_are_refused_at_once() => Assert.Equal(
        """
        --memory '512' must be at least 128m
        --memory: 'host4' is not one of host1 to host3
        --disk: 'large' is not a size: write it as in 64m, 512M or 1.5g
        """,
        Assert.Throws<CommandException>(
            () => LabUpPlan.Make(Paths, new(3) { Memory = ["512", "host4=1g"], Disk = ["host1=large"] }, "boot")).Message);

    [Theory]
    [InlineData("10.1.2.0/28", 3, true)]
    [InlineData("10.1.2.0/28", 5, false)]
    [InlineData("10.1.0.0/16", 50, true)]
    [InlineData("10.1.2.3/24", 3, true)]
    [InlineData("fd00::/64", 3, false)]
    [InlineData("10.0.0.0/4", 3, false)]
    public void A_network_must_have_addresses_for_all_hosts(string subnet, int hosts, bool fits)
    {
        if (fits)
            Assert.Equal(
                hosts, LabUpPlan.Make(Paths, new(hosts) { Subnet = subnet }, "boot").Hosts.Select(h => h.Address).Distinct().Count());
        else
            Assert.Contains("--subnet",
                Assert.Throws<CommandException>(() => LabUpPlan.Make(Paths, new(hosts) { Subnet = subnet }, "boot")).Message,
                StringComparison.Ordinal);
    }

    [Fact]
    public void Everything_that_is_wrong_is_said_at_once()
    {
        var refused = Assert.Throws<CommandException>(
            () => LabUpPlan.Make(new("here", "Lab_1"), new(51) { Managers = 0, Subnet = "many" }, "boot")).Message
            .Split(
            '\n');
        Assert.Equal(5, refused.Length);
        Assert.Contains(refused, l => l.StartsWith("--name 'Lab_1'", StringComparison.Ordinal));
        Assert.Contains(refused, l => l.StartsWith("--root 'here'", StringComparison.Ordinal));
        Assert.Contains(refused, l => l.StartsWith("a lab can have 1 to 50 hosts", StringComparison.Ordinal));
        Assert.Contains(refused, l => l.StartsWith("--managers 0", StringComparison.Ordinal));
        Assert.Contains(refused, l => l.StartsWith("--subnet 'many'", StringComparison.Ordinal));
    }

    [Fact]
    public void A_root_so_deep_that_no_socket_fits_is_refused() =>
        Assert.Contains("too long", string.Join(' ', new LabPaths("/" + new string('d', 90), "lab").Check(3)), StringComparison.Ordinal);

    [Fact]
    public void Labs_of_one_name_in_two_roots_have_different_cgroups()
    {
        Assert.NotEqual(Paths.Cgroup, (Paths with { Root = "/tmp/labs" }).Cgroup);
        Assert.StartsWith("/orch-lab-lab-", Paths.Cgroup, StringComparison.Ordinal);
    }
}
