using System.Collections.Immutable;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Server.Lab;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Tests.Unit.Server.Lab;

public sealed class LabStateTests
{
    private static readonly LabHolder Holder = new(new ProcessIdentity(int.MaxValue, 7), ["net:[1]"]);

    private static readonly LabState State = new()
    {
        Name = "lab",
        Boot = "first",
        Subnet = "10.0.0.0/24",
        Switch = Holder,
        Hosts =
        [
            new() { Name = "host1", Address = "10.0.0.11", Manager = true, Holder = Holder, Daemon = new(int.MaxValue, 8) },
            new() { Name = "host2", Address = "10.0.0.12" },
        ],
        Cuts = [new LabCut("host1", null)],
    };

    [Fact]
    public void The_file_holds_all_of_it()
    {
        var read = LabJson.LabState.Read(LabJson.LabState.Write(State))!;
        Assert.Equal(State.Hosts[0].Daemon, read.Hosts[0].Daemon);
        Assert.Equal(State.Hosts[0].Holder!.Namespaces, read.Hosts[0].Holder!.Namespaces);
        Assert.Equal(State.Cuts, read.Cuts);
        Assert.Null(read.Hosts[1].Holder);
    }

    [Fact]
    public void In_another_boot_no_process_of_this_one_runs_and_cuts_stay()
    {
        Assert.Same(State, State.In("first"));
        var later = State.In("second");
        Assert.Null(later.Switch);
        Assert.All(later.Hosts, h => Assert.True(h is { Holder: null, Daemon: null }));
        Assert.Equal(State.Cuts, later.Cuts);
        Assert.Equal("second", later.Boot);
    }

    [Fact]
    public void A_host_that_is_not_there_is_refused_with_those_that_are() =>
        Assert.Equal("there is no host 'host3' in lab 'lab': it has host1, host2",
            Assert.Throws<CommandException>(() => State.Host("host3")).Message);

    [Fact]
    public void A_row_shows_state_role_and_cuts()
    {
        var node = new Node
        {
            Id = new NodeId("n"), Status = new NodeStatus { State = NodeState.Down }, ManagerStatus = new ManagerStatus { Leader = true },
        };
        ImmutableArray<LabCut> cuts = [new("host1", "host2"), new("host2", null)];
        Assert.Equal(new LabRow("host1", "10.0.0.11", "stopped", "leader", "down", "host2"), LabRow.From(State.Hosts[0], cuts, node));
        Assert.Equal(new LabRow("host2", "10.0.0.12", "stopped", "worker", "down", "host1, all"),
            LabRow.From(State.Hosts[1], cuts, node with { ManagerStatus = null }));
        Assert.Equal(new LabRow("host2", "10.0.0.12", "stopped", "", "", ""), LabRow.From(State.Hosts[1], [], null));
        var own = State.Hosts[0] with
        {
            Holder = new(ProcessIdentity.FromPid(Environment.ProcessId), []), Daemon = ProcessIdentity.FromPid(Environment.ProcessId),
        };
        Assert.Equal("running", LabRow.From(own, [], null).State);
        Assert.Equal("no daemon", LabRow.From(own with { Daemon = own.Daemon! with { StartTime = 1 } }, [], null).State);
    }

    [Fact]
    public void A_hosts_file_names_all_hosts_and_the_switch() =>
        Assert.Equal(
            "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n10.0.0.11 host1\n10.0.0.12 host2\n10.0.0.1 switch\n",
            LabEtc.Hosts(State));

    [Fact]
    public void Programs_in_a_host_are_led_to_no_other_daemon_and_find_orch()
    {
        var environment = LabProgram.Environment(
            new Dictionary<string, string> { ["PATH"] = "/bin", ["ORCH_HOST"] = "unix:///x", ["DOCKER_HOST"] = "y", ["TERM"] = "vt100" },
            speed: null);
        Assert.Equal(["TERM=vt100", $"PATH={Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)}:/bin"], environment);
    }

    [Fact]
    public void All_hosts_get_the_labs_speed_whatever_the_caller_has_set()
    {
        var callers = new Dictionary<string, string> { [LongWaits.SpeedVariable] = "3" };

        Assert.Equal(["ORCH_LAB_SPEED=2"], LabProgram.Environment(callers, speed: 2).SkipLast(1));
        Assert.Empty(LabProgram.Environment(callers, speed: null).SkipLast(1));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("3", 3)]
    [InlineData("0", 1)]
    [InlineData("100", 1)]
    [InlineData("fast", 1)]
    public void A_host_takes_only_a_speed_that_a_lab_can_set(string? text, int speed) => Assert.Equal(speed, LongWaits.ReadSpeed(text));
}
