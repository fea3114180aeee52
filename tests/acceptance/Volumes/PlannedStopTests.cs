using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The only manager is also the standby, so a stop of either host ends every source of the lease.</summary>
public sealed class PlannedStopTests
{
    /// <summary>At the speed of 2, a lease takes 7.5 seconds.</summary>
    private const int LongerThanLease = 10;

    private const string Stack = """
        services:
          db:
            image: busybox:latest
            command:
              - sh
              - -c
              - trap 'sleep 2; echo closed >>/data/log; exit' TERM; echo open >>/data/log; while :; do echo >>/data/ticks; sleep 0.2; done
            stop_grace_period: 1m
            volumes: [data:/data]
        volumes:
          data: {x-orch: {copies: 1, every: 1h}}
        """;

    [Fact]
    public async Task Stopped_daemons_freeze_nothing_and_a_shutdown_of_all_hosts_and_a_leave_keep_every_write()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--speed", "2");
        await lab.Orch().RunAsync("node update --availability pause host1");
        await lab.DeployAsync("host1", "s", Stack);
        await lab.Orch().RunAsync("node update --availability active host1");
        await CopiedAsync(lab);

        foreach (var host in lab.Hosts)
        {
            await lab.ScriptAsync(host, "kill $(cat /run/orch/orch.pid); while [ -e /run/orch/orch.pid ]; do sleep 0.1; done");
            await Wait.SecondsAsync(LongerThanLease);
            var ticks = (await ReadAsync(lab, "host2", "ticks")).Length;
            await Shell.EventuallyAsync("more writes", () => ReadAsync(lab, "host2", "ticks"), now => now.Length > ticks);
            await lab.StartDaemonsAsync(host);
            await lab.Orch().EventuallyAsync("node inspect host2", "^(?!.*FailoverSuspendedAt)");
        }

        await lab.Orch().RunAsync("node update --availability pause host1");
        await lab.Orch("host2").RefusedAsync("swarm leave", "volume s_data");
        await lab.ShutDownAsync("host1", "host2");
        Assert.Equal("open\nclosed\n", await ReadAsync(lab, "host2", "log"));

        await lab.PowerOnAsync("host1", "host2");
        await LogIsAsync(lab, "host2", "open\nclosed\nopen\n");
        await lab.Orch().RunAsync("node update --availability active host1");
        await CopiedAsync(lab);
        await lab.Orch("host2").RunAsync("swarm leave");
        await LogIsAsync(lab, "host1", "open\nclosed\nopen\nclosed\nopen\n");
    }

    private static Task CopiedAsync(LabCluster lab) => Wait.UntilAsync(async () => Assert.Contains(
        Assert.Single(await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes")).Volume.Status.Standbys,
        copy => copy is { Epoch: > 0, Error: null }));

    private static Task LogIsAsync(LabCluster lab, string host, string log) =>
        Wait.UntilAsync(async () => Assert.Equal(log, await ReadAsync(lab, host, "log")));

    private static Task<string> ReadAsync(LabCluster lab, string host, string file) =>
        File.ReadAllTextAsync($"{lab.DataRoot(host)}/volumes/s_data/_data/{file}");
}
