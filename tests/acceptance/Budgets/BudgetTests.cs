using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Budgets;

/// <summary>Counts of the release binary that grow unnoticed, against the limits in <c>budgets.txt</c>.</summary>
public sealed class BudgetTests
{
    /// <summary>The number of these calls depends on how threads are scheduled, and on when the garbage collector runs.</summary>
    private const string Uncounted = "futex,sched_yield,clock_nanosleep,restart_syscall,/^epoll_p?wait,membarrier,%memory,%signal";

    private static readonly CommandRunner Machine = CommandRunner.Machine;

    private int replicas;

    public BudgetTests() => Assert.SkipWhen(File.Exists($"{OrchBinary.Path}.dll"), "budgets apply to the release binary");

    [Fact]
    public async Task A_fresh_managers_written_memory_is_within_its_budget()
    {
        await using var host = await OrchHost.StartAsync();
        await StartManagerAsync(host);
        var processes = await DaemonAndShimAsync(host);

        await Budget.Named("fresh-written-bytes").CheckSmallestAsync(async () =>
        {
            await Wait.SecondsAsync(1); // an idle process returns memory after some seconds
            return 1024 * processes.Sum(pid => Field(File.ReadLines($"/proc/{pid}/smaps_rollup"), "Anonymous:"));
        });
    }

    /// <summary>Between two collections, the heap grows by what is allocated.</summary>
    [Fact]
    public async Task The_daemons_allocations_for_one_replica_are_within_their_budget()
    {
        const string Collections = "dotnet_collection_count_total{generation=\"0\"}", Heap = "dotnet_total_memory_bytes";
        await using var host = await OrchHost.StartAsync();
        await StartManagerAsync(host, "DOTNET_GCgen0size=4000000");
        await CreateServiceAsync(host);
        var metrics = $"curl -fsS --unix-socket {host.Socket} http://orch/metrics";

        await Budget.Named("replica-allocated-bytes").CheckSmallestAsync(async () =>
        {
            var before = await Machine.LinesAsync(metrics);
            await AddReplicaAsync(host);
            var after = await Machine.LinesAsync(metrics);
            return Field(after, Collections) == Field(before, Collections) ? Field(after, Heap) - Field(before, Heap) : null;
        });
    }

    [Fact]
    public async Task The_system_calls_of_daemon_and_shim_for_one_replica_are_within_their_budget()
    {
        await using var host = await OrchHost.StartAsync();
        await StartManagerAsync(host);
        await CreateServiceAsync(host);
        var (processes, trace) = (await DaemonAndShimAsync(host), $"{host.Root}/trace");
        await using var strace = Machine.Start(
            $"strace -f --detach-on=execve -e trace=!{Uncounted} -e raw=all -e signal=none -o {trace} -p {string.Join(',', processes)}");
        await strace.PrintsAsync($"Process {processes[^1]} attached");

        await Budget.Named("replica-system-calls").CheckSmallestAsync(async () =>
        {
            var before = await CallsAsync();
            await AddReplicaAsync(host);
            return await CallsAsync() - before;
        });

        async Task<long> CallsAsync() => Number((await Machine.TryAsync($"grep -c '^[0-9]* *[a-z]' {trace}")).Output);
    }

    /// <summary>With the threads and buffers of a host with two CPUs, whatever this machine has.</summary>
    private static async Task StartManagerAsync(OrchHost host, string variables = "")
    {
        await host.StopDaemonAsync();
        await host.StartDaemonAsync(starter: $"env DOTNET_PROCESSOR_COUNT=2 {variables}");
        await Orch(host).RunAsync("swarm init");
        await Orch(host).EventuallyAsync("node ls", "Ready");
    }

    private static async Task CreateServiceAsync(OrchHost host)
    {
        await CliHost.LoadBusyboxAsync(host);
        Directory.CreateDirectory($"{host.Root}/started");
        await Orch(host).RunAsync(
            $"service create --detach --name web --replicas 0 --publish 8080:80 --mount type=bind,src={host.Root}/started,dst=/started "
            + "--stop-signal KILL --env SLOT={{.Task.Slot}} busybox sh -c 'httpd; touch /started/$SLOT; exec sleep 1d'");
    }

    /// <summary>Waits for the task's file first, because each question to the daemon is counted too.</summary>
    private async Task AddReplicaAsync(OrchHost host)
    {
        await Orch(host).RunAsync($"service scale --detach web={++replicas}");
        await Shell.AtOnceAsync(() => File.Exists($"{host.Root}/started/{replicas}"));
        await Orch(host).EventuallyAsync("service ls --format {{.Replicas}}", $"^{replicas}/");
    }

    private static async Task<string[]> DaemonAndShimAsync(OrchHost host) =>
        [$"{host.DaemonPid}", await Machine.EventuallyAsync($"pgrep --oldest --full 'shim .*{host.Root}/'")];

    private static CommandRunner Orch(OrchHost host) => new([.. host.Client("orch")]);

    private static long Field(IEnumerable<string> lines, string name) =>
        Number(lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Single(words => words[0] == name)[1]);

    private static long Number(string text) => long.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
}
