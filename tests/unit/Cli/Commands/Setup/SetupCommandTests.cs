using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Local;
using Orchestrator.Tests.Unit.Cli.Commands.Nodes;
using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

/// <summary>The command against a stand-in for ssh, whose servers are empty.</summary>
public sealed class SetupCommandTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    public SetupCommandTests()
    {
        File.WriteAllText(At("SHA256SUMS"), $"{new string('a', 64)}  orch_0.12.0_amd64.deb\n");
        FakeSsh.Write(folder.FullName, """
            case $host$1 in
            down*) exit 255 ;;
            cloud*) echo 'Please log in as the user "debian".'; exit 142 ;;
            *-G) echo "hostname 198.51.100.${host#web}"; exit ;;
            esac
            """, """
            if grep -q 'say kernel\|say hostname\|identify()' "$input"; then
                printf '%s\n' kernel=6.1.0 machine=x86_64 systemd=yes free=9000000 installer=deb hostname=$host boot=$host \
                    "time=$(date +%s)$(echo "$host" | sed -n 's/^late.*/99999999999/p')" "address=172.31.0.${host#web} eth0 02:00:00:00:00:01"
            else
                touch changed
            fi
            """);
    }

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData("setup web1 web2", 1, "confirm the plan with --yes")]
    [InlineData("setup --dry-run --yes web1 web2", 0, "")]
    public async Task Without_a_confirmation_it_shows_the_plan_and_changes_nothing(string command, int code, string error)
    {
        var result = await RunAsync(command);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.Equal(code, result.Code);
        Assert.Matches("(?s)^Create a new cluster.*join as a worker at 198.51.100.2.*WireGuard.*Save the context web1", result.Out);
        Assert.False(File.Exists(At("changed")) || Directory.Exists(At(".docker")));
    }

    [Theory]
    [InlineData(
        "setup --yes down1 web1 web1 a/b", "(?s)down1: ssh cannot log in.*web1 is specified twice.*'a/b' is not.*Nothing was changed")]
    [InlineData("setup --managers 2 --advertise-addr web3=10.0.0.1 --advertise-addr web1=x web1",
        "(?s)odd.*HOST is one of web1.*'x' is not")]
    [InlineData("setup --yes root@cloud late1", "(?s)exit code 142:\n.*as the user \"debian\".*late1: the host's 'time' is not a number")]
    [InlineData("setup --open-port 0 --open-port 53/icmp web1", "(?s)--open-port 0: write.*--open-port 53/icmp")]
    [InlineData("-H ssh://web1 setup --name other web2", "--name and -H")]
    public async Task All_problems_are_named_at_once(string command, string expected)
    {
        var result = await RunAsync(command);
        Assert.Matches(expected, result.Error);
        Assert.Equal((1, false), (result.Code, File.Exists(At("changed"))));
    }

    [Theory]
    [InlineData("ssh://down", "setup", "The cluster of the context shop cannot be reached")]
    [InlineData("ssh://down", "setup --name staging", "Save the context staging")]
    [InlineData("unix:///no/desktop.sock", "setup", "Save the context web1")]
    [InlineData("unix:///no/desktop.sock", "setup --name shop", "choose another --name")]
    [InlineData("ssh://web1", "setup", "web1 was in the cluster of the context shop")]
    public async Task No_cluster_is_made_by_surprise_while_another_context_is_current(string host, string command, string expected)
    {
        await RunAsync($"context create shop --docker host={host}");
        await RunAsync("context use shop");
        var result = await RunAsync($"{command} --dry-run web1");
        Assert.Contains(expected, result.Out + result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--yes web1", 0, "(?s)^Add 1 server to the cluster of the context shop.*WARNING: .* join the cluster of the context shop")]
    [InlineData("--yes --managers 3 web1 web2", 0, "^Add 2 servers to the cluster of the context shop")]
    [InlineData("--acme-directory https://localhost:1/dir web1", 0, "^Add 1 server to the cluster of the context shop")]
    [InlineData("--yes --acme-directory https://localhost:1/dir web1", 1, "--acme-directory describes a new cluster.*use --name shop")]
    [InlineData("--yes --managers 3 web1 web2 web3", 1, "--managers describes a new cluster.*use --name shop")]
    public async Task Servers_join_the_current_context_s_cluster_unless_unconfirmed_flags_describe_a_new_one(
        string arguments, int code, string expected)
    {
        await using var engine = (await FakeEngine.StartAsync())
            .On("GET /info", """{"DefaultRuntime":"orch","Swarm":{"NodeID":"n","LocalNodeState":"active","ControlAvailable":true}}""")
            .On("GET /swarm", """{"ID":"c","Spec":{}}""")
            .On("GET /nodes", """
                [{"ID":"n","Spec":{"Role":"manager","Labels":{"orch.ssh":"down"}},"Status":{"State":"ready","Addr":"198.51.100.9"},
                  "Description":{"Hostname":"web9","Engine":{"EngineVersion":"0.12.0"}},
                  "ManagerStatus":{"Leader":true,"Reachability":"reachable","Addr":"198.51.100.9:2377"}}]
                """);
        await RunAsync($"context create shop --docker host=unix://{engine.Socket}");
        await RunAsync("context use shop");
        var result = await RunAsync($"setup --dry-run {arguments}");
        Assert.True(result.Code == code, result.Error);
        Assert.Matches(expected, result.Out + result.Error);
    }

    [Fact]
    public async Task A_server_costs_one_login_and_its_plan_has_the_firewall_and_the_keys()
    {
        var result = await RunAsync("setup --dry-run --firewall --open-port 2378 --deploy-keys web1");
        Assert.Matches("(?s)ssh key.*enable ufw.*22/tcp, 80/tcp, 443/tcp, 2378/tcp from everywhere.*on the link eth0", result.Out);
        Assert.Single(File.ReadLines(At("logins")), login => !login.StartsWith("-G", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("root@2001:db8::1", "ssh://root@[2001:db8::1]", "2001:db8::1", null)]
    [InlineData("[2001:db8::1]:2222", "ssh://[2001:db8::1]:2222", "2001:db8::1", 2222)]
    [InlineData("web@Web", "ssh://web@Web", "Web", null)]
    public void A_login_may_have_an_alias_or_an_IPv6_address(string name, string url, string hostname, int? port)
    {
        using var host = new SshHost(Shell.FromProcess(new UnixTerminal(), PortableFiles.Instance), name, []);
        Assert.Equal((url, hostname, port), (host.Address.Url, host.Address.Host, host.Address.Port));
    }

    private string At(string name) => Path.Combine(folder.FullName, name);

    private Task<CliResult> RunAsync(string command) => Run.OrchAsync(
        command.Split(' '), folder.FullName, "", ("PATH", folder.FullName), ("HOME", folder.FullName), ("ORCH_RELEASE", folder.FullName));
}
