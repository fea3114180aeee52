using System.Diagnostics;
using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Leaks;

/// <summary>
/// Three small servers get a year's work without a command that frees anything. A round has five deploys with a build, fifty runs of jobs,
/// a stack that comes and goes, and a backup. <c>ORCH_AGEING_ROUNDS=100</c> is a year. The times for which a node keeps things
/// are shortened with it. In each third of the rounds, fifty stacks with networks and ports come and go too.
/// </summary>
public sealed class AgeingTests(ITestOutputHelper output)
{
    private const int DeploysInRound = 5, Jobs = 2, RunsInRound = 50;

    [Fact]
    public async Task A_removed_stack_leaves_no_links_rules_or_routes_whatever_its_network()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1", "--ipv6", "dual");
        await Task.WhenAll(lab.Hosts.Select(host => SettleAsync(lab, host)));
        var unused = await NetworkStacks.ReadKernelStateAsync(lab);

        await NetworkStacks.DeployAndRemoveAsync(lab.Orch(), count: 4);

        await Wait.UntilAsync(async () => Assert.Equal(unused, await NetworkStacks.ReadKernelStateAsync(lab)));
    }

    [Fact]
    public async Task Disk_memory_and_descriptors_level_off_and_removed_stacks_leave_no_links_rules_or_routes()
    {
        var rounds = int.Parse(Environment.GetEnvironmentVariable("ORCH_AGEING_ROUNDS") ?? "9", CultureInfo.InvariantCulture);
        using var folder = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(
            3, "--memory", "1g", "--disk", "300m", "--ipv6", "dual",
            "--daemon-arg=--cleanup-min-age=15s", "--daemon-arg=--task-logs-max-age=1m");
        await Task.WhenAll(lab.Hosts.Select(host => SettleAsync(lab, host)));
        var unused = await NetworkStacks.ReadKernelStateAsync(lab);
        var orch = lab.Orch().WithVariable("ORCH_MONITOR", "100ms");
        await DeployDatabaseAsync(orch, folder);
        var database = await orch.RunAsync("service ps --quiet shop_db");

        List<HostUsage[]> samples = [];
        var memory = new MemoryTrend(lab, output);
        foreach (var third in Enumerable.Range(1, rounds).GroupBy(round => (round - 1) * 3 / rounds))
        {
            await NetworkStacks.DeployAndRemoveAsync(orch, count: 50);
            foreach (var round in third)
            {
                await Task.WhenAll(ReleaseAsync(orch, folder, round), RunJobsAsync(orch), DryRunAsync(orch, folder, round));
                await orch.RunAsync("volume backup shop_data");
                samples.Add([.. lab.Hosts.Select(host => HostUsage.Read(lab, host))]);
                output.WriteLine($"round {round}: {string.Join(" | ", samples[^1].AsEnumerable())}");
            }

            await memory.MeasureAsync();
        }

        PrintGrowth(samples, "memory", usage => usage.Memory);
        PrintGrowth(samples, "inodes", usage => usage.Inodes);
        Assert.Equal(database, await orch.RunAsync("service ps --quiet shop_db"));
        await orch.EventuallyAsync("problems", "No problems");
        AssertLevel(samples, "MiB of disk", usage => usage.Disk, maxGrowth: 40);
        AssertLevel(samples, "inodes", usage => usage.Inodes, maxGrowth: 1000);
        AssertLevel(samples, "MiB of memory", usage => usage.Memory, maxGrowth: 30);
        AssertLevel(samples, "descriptors", usage => usage.Descriptors, maxGrowth: 30);
        Assert.Empty(memory.GrowingHosts);

        await orch.RunAsync("stack rm shop site");
        await Wait.UntilAsync(async () => Assert.Equal(unused, await NetworkStacks.ReadKernelStateAsync(lab)));
    }

    /// <summary>The kernel gives the default bridge a multicast route at its first container or build, and keeps it.</summary>
    private static async Task SettleAsync(LabCluster lab, string host)
    {
        await lab.Inside(host).EventuallyAsync("ip -6 address show tentative up dev eth0", "^$");
        await lab.Orch(host).RunAsync("run --rm busybox sleep 2");
        await lab.Inside(host).EventuallyAsync("ip -6 route show table all", "multicast .* linkdown");
        await lab.Inside(host).EventuallyAsync("ip -br link show type bridge", "NO-CARRIER");
    }

    /// <summary>Single rounds differ by a fifth, so each figure is the mean of a tenth of the rounds.</summary>
    private void PrintGrowth(List<HostUsage[]> samples, string resource, Func<HostUsage, long> read)
    {
        var tenth = Math.Max(1, samples.Count / 10);
        foreach (var first in (int[])[2 * tenth, Math.Max(tenth, samples.Count / 3)])
        {
            var growths = samples[0].Select((_, host) => (MeanUpTo(samples.Count, host) / MeanUpTo(first, host)) - 1);
            var listed = string.Join(", ", growths.Select(growth => $"{growth:+0%;-0%;0%}"));
            output.WriteLine($"{resource}, from round {first} to {samples.Count}: {listed}");
        }

        double MeanUpTo(int round, int host) => samples[(round - tenth)..round].Average(hosts => read(hosts[host]));
    }

    /// <summary>Compares the peak of the last third with that of the rounds before, because a clean-up makes a sawtooth.</summary>
    private static void AssertLevel(List<HostUsage[]> samples, string resource, Func<HostUsage, long> read, long maxGrowth)
    {
        var lastThird = samples.Count * 2 / 3;
        var before = samples[..lastThird].SelectMany(hosts => hosts).Max(read);
        var after = samples[lastThird..].SelectMany(hosts => hosts).Max(read);
        Assert.True(after <= before + maxGrowth, $"the peak has grown from {before} to {after} {resource}");
    }

    private static async Task DeployDatabaseAsync(CommandRunner orch, ScratchFolder folder)
    {
        await orch.WithInput("the password").RunAsync("secret create password -");
        await orch.WithInput($$"""
            x-job: &job {image: busybox, command: echo done, deploy: {mode: replicated-job, restart_policy: {condition: none} } }
            services:
              db:
                image: busybox
                init: true
                command: [sh, -ec, "while :; do head -c 200k /dev/urandom >/data/table; sync /data/table; sleep 1; done"]
                volumes: [data:/data]
              job0: *job
              job1: *job
            volumes:
              data:
                x-orch: {copies: 1, backup: {to: {{folder.At("backups")}}, password: password, keep: {requested: 3} } }
            secrets:
              password: {external: true}
            """).RunAsync("stack deploy --quiet -c - shop");
    }

    private static async Task ReleaseAsync(CommandRunner orch, ScratchFolder folder, int round)
    {
        for (var deploy = 0; deploy < DeploysInRound; deploy++)
            await BuildAndDeployAsync(orch, folder, "site", $"{round}.{deploy}");
    }

    private static async Task DryRunAsync(CommandRunner orch, ScratchFolder folder, int round)
    {
        await BuildAndDeployAsync(orch, folder, $"pr{round}", $"{round}");

        // It is refused while a busy node does not list its data in time.
        await orch.EventuallyAsync($"stack rm --volumes --force pr{round}");
    }

    /// <summary>Each version has a new layer of a hundredth of the disk, and a new version of a mounted folder.</summary>
    private static async Task BuildAndDeployAsync(CommandRunner orch, ScratchFolder folder, string stack, string version)
    {
        var project = Directory.CreateDirectory(folder.At($"{stack}/www")).Parent!.FullName;
        await File.WriteAllTextAsync($"{project}/www/index.html", version);
        await File.WriteAllTextAsync($"{project}/Dockerfile", $"FROM busybox\nRUN head -c 3m /dev/urandom >/app # {stack} {version}\n");
        await File.WriteAllTextAsync($"{project}/compose.yml", """
            services:
              web:
                build: .
                command: httpd -f -h /www
                stop_signal: SIGKILL
                volumes: ["./www:/www:ro"]
                deploy: {replicas: 2, update_config: {parallelism: 0, monitor: 100ms}}
            """);
        await orch.RunAsync($"stack deploy --quiet -c {project}/compose.yml {stack}");
    }

    private static Task RunJobsAsync(CommandRunner orch) => Task.WhenAll(Enumerable.Range(0, Jobs).Select(async job =>
    {
        for (var run = 0; run < RunsInRound / Jobs; run++)
            await orch.RunAsync($"service run --quiet shop_job{job}");
    }));

    /// <param name="Memory">The daemon's anonymous memory.</param>
    private sealed record HostUsage(long Disk, long Inodes, long Memory, long Descriptors)
    {
        internal static HostUsage Read(LabCluster lab, string host)
        {
            var disk = Orchestrator.Linux.FileSystemUsage.Read(lab.DataRoot(host));
            using var daemon = Process.GetProcessById(lab.DaemonPid(host));
            var status = File.ReadLines($"/proc/{daemon.Id}/status");
            var anonymous = status.Single(line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
            var kibibytes = long.Parse(anonymous["RssAnon:".Length..^"kB".Length], CultureInfo.InvariantCulture);
            return new((disk.Bytes - disk.AvailableBytes) >> 20, disk.Inodes - disk.AvailableInodes, kibibytes >> 10, daemon.HandleCount);
        }

        public override string ToString() => $"disk {Disk} MiB, {Inodes} inodes, memory {Memory} MiB, {Descriptors} descriptors";
    }
}
