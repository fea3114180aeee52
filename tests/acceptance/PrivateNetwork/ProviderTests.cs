using System.Text;

namespace Orchestrator.Tests.Acceptance.PrivateNetwork;

/// <summary>The features that cross hosts work behind NAT, and the paths between the providers carry no clear text.</summary>
public sealed class ProviderTests
{
    [Fact]
    public async Task Tasks_at_three_providers_reach_each_other_without_clear_text()
    {
        await using var lab = await EncryptedSite.UpAsync("--mtu host3=1280");
        await lab.EncryptAndDeployAsync();
        await Wait.UntilAsync(lab.AllFetchAsync);

        Assert.DoesNotContain("secret-re", await CaptureAsync(lab, lab.AllFetchAsync), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_behind_NAT_and_one_with_a_small_MTU_are_full_workers()
    {
        await using var lab = await EncryptedSite.UpAsync("--nat host2 --mtu host3=1280");
        await lab.EncryptAndDeployAsync("host2");
        await AllFeaturesWorkAsync(lab);

        var (orch, behindNat) = (lab.Orch(), lab.Orch("host2"));
        await orch.RunAsync("swarm update --encrypt=false");
        Assert.Matches("(?s)secret-request.*secret-response", await CaptureAsync(lab, () => lab.FetchesAsync("host1", "host3")));

        var token = await orch.RunAsync("swarm join-token --quiet manager");
        await behindNat.RunAsync("swarm leave");
        await behindNat.RefusedAsync($"swarm join --token {token} {lab.Endpoint("host1", 2377)}", "behind NAT");
        Assert.Equal("inactive", await behindNat.RunAsync("info --format {{.Swarm.LocalNodeState}}"));
        await orch.EventuallyAsync("node ls --quiet --filter role=manager", @"^\w+$");
    }

    [Fact]
    public async Task Two_hosts_behind_NAT_reach_each_other_through_the_manager_and_a_removed_one_is_cut_off()
    {
        await using var lab = await EncryptedSite.UpAsync("--nat host2,host3");
        await lab.EncryptAndDeployAsync("host2", "host3");
        await AllFeaturesWorkAsync(lab);

        var (removed, ping) = (await lab.ClientAsync("host3"), $"busybox ping -c 1 -W 3 {(await lab.ClientAsync("host1")).Address}");
        await removed.Exec.RunAsync(ping);
        await lab.Orch().RunAsync("node rm --force host3");
        await Wait.UntilAsync(() => removed.Exec.RefusedAsync(ping, ""));
        await lab.FetchesAsync("host1", "host2");
    }

    private static async Task AllFeaturesWorkAsync(LabCluster lab)
    {
        var (orch, task) = (lab.Orch(), await lab.ClientAsync("host2"));
        await Wait.UntilAsync(lab.AllFetchAsync);
        var capture = await CaptureAsync(lab, () => Task.WhenAll(lab.AllFetchAsync(), lab.AllServeAsync()));
        Assert.DoesNotContain("secret-re", capture, StringComparison.Ordinal);
        await orch.ShowsAsync($"exec {task.Id} cat /tmp/index.html", "host2");
        await orch.ShowsAsync("service logs site_client", @"@host2 +\| up");
        await orch.RefusedAsync("node promote host2", "behind NAT");

        await orch.RunAsync("service update --constraint-rm 'node.hostname == host1' --constraint-add node.hostname==host2 site_notes");
        await orch.RunAsync("service update --constraint-rm node.hostname==host2 --constraint-add node.hostname==host3 site_notes");
        await orch.EventuallyAsync("service logs site_notes", "was on host1 host2 host3");

        await orch.RunAsync("registry enable --copies 1 --strict=false");
        await lab.Orch("host2").RunAsync($"commit {task.Id} host2:5000/pushed:1");
        await lab.Orch("host2").EventuallyAsync("push host2:5000/pushed:1");
        await orch.RunAsync("service create --name pushed --mode global --init --entrypoint sleep host2:5000/pushed:1 1d");

        await orch.RunAsync("swarm update --encrypt-rotate");
        await lab.AllFetchAsync();
        await lab.CrashDaemonsAsync("host2");
        await lab.AllFetchAsync();
    }

    /// <summary>The bytes that pass the switch during the requests.</summary>
    private static async Task<string> CaptureAsync(LabCluster lab, Func<Task> requests)
    {
        using var work = new ScratchFolder();
        var file = work.At("switch.pcap");
        await using (var capture = lab.Inside("switch").Start($"tcpdump -i any -Z root -s 2000 -B 65536 --immediate-mode -U -w {file}"))
        {
            await capture.PrintsAsync("listening");
            await requests();
            await Wait.SecondsAsync(1);
        }
        Assert.Equal(10, (await CommandRunner.Machine.LinesAsync($"tcpdump -Z root -nq -c 10 -r {file} udp")).Length);
        return await File.ReadAllTextAsync(file, Encoding.Latin1);
    }
}
