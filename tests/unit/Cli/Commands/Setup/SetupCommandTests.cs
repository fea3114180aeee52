using Orchestrator.Cli.Commands.Nodes.Hosts;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

/// <summary>The command against a stand-in for ssh, whose servers are empty.</summary>
public sealed class SetupCommandTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    public SetupCommandTests()
    {
        File.WriteAllText(At("SHA256SUMS"), $"{new string('a', 64)}  orch_0.12.0_amd64.deb\n");
        File.WriteAllText(At("ssh"), """
            #!/bin/sh
            PATH=/usr/bin:/bin
            host=$(echo "$*" | sed 's/.* -- \([^ ]*\).*/\1/')
            case "$*" in
            *down*) exit 255 ;;
            -G*) echo "hostname 198.51.100.${host#web}" ;;
            *'sh -s')
                cat >/dev/null
                printf '%s\n' root=yes kernel=6.1.0 machine=x86_64 systemd=yes free=9000000 installer=deb hostname=$host boot=$host \
                    "time=$(date +%s)" "address=172.31.0.${host#web} eth0 02:00:00:00:00:01" ;;
            *) touch "$(dirname "$0")/changed" ;;
            esac
            """);
        File.SetUnixFileMode(At("ssh"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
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
        Assert.Matches("(?s)^Make a new cluster.*join as a worker at 198.51.100.2.*WireGuard.*Save the context web1", result.Out);
        Assert.False(File.Exists(At("changed")) || Directory.Exists(At(".docker")));
    }

    [Theory]
    [InlineData("setup --yes down1 web1 web1 a/b", "(?s)down1: ssh cannot log in.*web1 is named twice.*'a/b' is not.*Nothing was changed")]
    [InlineData("setup --managers 2 --advertise-addr web3=10.0.0.1 --advertise-addr web1=x web1",
        "(?s)odd.*HOST is one of web1.*'x' is not")]
    [InlineData("-H ssh://web1 setup --name other web2", "--name and -H")]
    public async Task All_problems_are_named_at_once(string command, string expected)
    {
        var result = await RunAsync(command);
        Assert.Matches(expected, result.Error);
        Assert.Equal((1, false), (result.Code, File.Exists(At("changed"))));
    }

    [Theory]
    [InlineData("ssh://down", "setup", "would join the cluster of the context shop")]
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
    [InlineData("root@2001:db8::1", "ssh://root@[2001:db8::1]", "2001:db8::1", null)]
    [InlineData("[2001:db8::1]:2222", "ssh://[2001:db8::1]:2222", "2001:db8::1", 2222)]
    [InlineData("web@Web", "ssh://web@Web", "Web", null)]
    public void A_login_may_have_an_alias_or_an_IPv6_address(string name, string url, string hostname, int? port)
    {
        using var host = new SshHost(name, [], "ssh");
        Assert.Equal((url, hostname, port), (host.Address.Url, host.Address.Host, host.Address.Port));
    }

    [Theory]
    [InlineData("/run/user/1000/", "/run/user/1000/")]
    [InlineData("/private/var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T/", "/tmp")]
    [InlineData("/home/Ann Lee/tmp/", "/tmp")]
    public void The_socket_of_a_shared_login_has_a_path_that_ssh_accepts(string temporary, string expected) =>
        Assert.Equal(expected, SshHost.ChooseSocketParent(temporary));

    private string At(string name) => Path.Combine(folder.FullName, name);

    private Task<CliResult> RunAsync(string command) => Run.OrchAsync(
        command.Split(' '), folder.FullName, "", ("PATH", folder.FullName), ("HOME", folder.FullName), ("ORCH_RELEASE", folder.FullName));
}
