namespace Orchestrator.Tests.Acceptance.Setup;

/// <summary>The guide's test has the real ssh, apt and ufw, and a private network. Here the servers are at three providers.</summary>
public sealed class SetupTests
{
    [Fact]
    public async Task A_setup_that_is_killed_at_each_step_grows_one_server_into_an_encrypted_cluster()
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(
            3, "--apart", "--subnet", "198.51.100.0/24", "--providers", "2", "--public-nat", "host1");
        var scripts = Checkout.At("tests/acceptance/Setup/Scripts");
        var laptop = CommandRunner.Machine
            .WithVariable("PATH", $"{scripts}:{Path.GetDirectoryName(OrchBinary.Path)}:/usr/sbin:/usr/bin")
            .WithVariable("DOCKER_CONFIG", work.Path)
            .WithVariable("LAB_EXEC", string.Join(' ', lab.Command("exec")))
            .WithVariable("LAB_HOSTS", $"host1=203.0.113.11 host2={lab.Address("host2")} host3={lab.Address("host3")}");

        await laptop.ShowsAsync("kill-at-each-step orch setup --yes host1", "(?s)started the cluster at 100.64.1.11.*killed");
        await laptop.RunAsync("orch service create --name web --publish 8080:80 busybox:latest httpd -f -h /etc");
        var task = await laptop.RunAsync("orch service ps -q web");
        var printed = await laptop.RunAsync("kill-at-each-step orch setup --yes host2 host3");

        Assert.Matches(
            "(?s)now has the address 203.0.113.11.*killed.*host2: is ready.*killed.*host3: is ready.*killed.*Nothing to", printed);
        await laptop.ShowsAsync("orch info --format '{{.Swarm.Managers}} {{.Swarm.Encryption}}'", "^3 on$");
        await laptop.ShowsAsync("orch network check", "All 6 paths work");
        Assert.Equal(task, await laptop.RunAsync("orch service ps -q web"));
        await lab.Inside("switch").EventuallyAsync($"curl -fsS --noproxy * http://{lab.Address("host3")}:8080/hostname");
        await laptop.ShowsAsync("orch context ls -q", "^default\nhost1$");
    }
}
