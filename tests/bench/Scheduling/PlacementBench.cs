using System.Diagnostics;
using System.Globalization;
using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Bench.Scheduling;

/// <summary>
/// The counterpart of SwarmKit's <c>BenchmarkScheduler1kNodes100kTasks</c>: the time from pending tasks in the state until all are assigned
/// in the state. Both sides include the writes to their store and its indexes, and neither has Raft, a disk or a network.
/// </summary>
/// <remarks>
/// SwarmKit's tasks have no spec version there, so its scheduler cannot group them. The row with one service for each task takes that
/// advantage from orch too. With constraints, every third node passes: there by a network plugin, here by a label.
/// </remarks>
internal static class PlacementBench
{
    private const int Nodes = 1_000, Tasks = 100_000, TasksPerCall = 1_000;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments is [var text, ..] ? int.Parse(text, CultureInfo.InvariantCulture) : 3;
        var swarmKit = Environment.GetEnvironmentVariable("SWARMKIT_SCHEDULER_TEST");
        foreach (var constraints in (string[][])[[], [PendingCluster.EveryThirdNode]])
        {
            var theirs = new List<double>();
            var name = $"BenchmarkScheduler{(constraints.Length > 0 ? "Constraints" : "")}1kNodes100kTasks";
            for (var round = 0; round < rounds && swarmKit is { Length: > 0 }; round++)
                theirs.Add(await RunSwarmKitAsync(swarmKit, name));
            Console.WriteLine($"{Tasks} tasks on {Nodes} nodes, {Describe(constraints)} (n={rounds})");
            if (theirs.Count > 0)
                Console.WriteLine($"  {"SwarmKit",-24} {BenchReport.Row(theirs, "s")}");
            foreach (var services in (int[])[1, 1_000, Tasks])
            {
                var runs = Repeat(rounds, PendingCluster.Build(Nodes, services, Tasks / services, constraints));
                var seconds = runs.ConvertAll(run => run.Seconds);
                var factor = theirs.Count == 0 ? "" : $"  {BenchReport.Median(theirs) / BenchReport.Median(seconds):F1} times as fast";
                var plans = BenchReport.Median(runs.ConvertAll(run => run.Planning));
                var label = $"orch, {services} × {Tasks / services}";
                Console.WriteLine($"  {label,-24} {BenchReport.Row(seconds, "s")}  plans {plans:F3} s{factor}");
            }
        }

        MeasureGroups(1);
        MeasureGroups(TasksPerCall);
        return 0;
    }

    private static string Describe(string[] constraints) => constraints.Length > 0 ? "with constraints" : "without constraints";

    /// <summary>The first run is not counted: it waits for the just-in-time compiler, which the product does not have.</summary>
    private static List<(double Seconds, double Planning)> Repeat(int rounds, ClusterState state) =>
        [.. Enumerable.Range(0, rounds + 1).Select(_ => PlaceAll(state)).ToList().Skip(1)];

    private static (double Seconds, double Planning) PlaceAll(ClusterState state)
    {
        GC.Collect();
        var (start, planning) = (Stopwatch.GetTimestamp(), TimeSpan.Zero);
        var tasks = state.Tasks;
        foreach (var waiting in state.Services.Keys.SelectMany(tasks.OfService).Chunk(TasksPerCall))
        {
            var planned = Stopwatch.GetTimestamp();
            var decision = SchedulePlan.Plan(state, waiting, PendingCluster.Now);
            planning += Stopwatch.GetElapsedTime(planned);
            var turn = new Turn(decision.Commands) { At = PendingCluster.Now, Rules = ApplyRules.Newest };
            state = CommandApplier.Run(state, state.Index + 1, turn).State;
        }

        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        return state.Tasks.ByState.GetValueOrDefault((int)TaskState.Assigned) == tasks.Count
            ? (seconds, planning.TotalSeconds)
            : throw new InvalidOperationException("not every task was assigned");
    }

    /// <summary>The cost of one plan in a large cluster, for services of one task each.</summary>
    private static void MeasureGroups(int services)
    {
        foreach (var constraints in (string[][])[[], [PendingCluster.EveryThirdNode]])
        {
            var state = PendingCluster.Occupy(PendingCluster.Build(10 * Nodes, services, 1, constraints));
            var waiting = state.Services.Keys.SelectMany(state.Tasks.OfService).ToList();
            var times = new List<double>();
            var allocated = GC.GetAllocatedBytesForCurrentThread();
            while (times.Count < Math.Max(5, 500 / services))
            {
                var start = Stopwatch.GetTimestamp();
                SchedulePlan.Plan(state, waiting, PendingCluster.Now);
                times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }

            var kibibytes = (GC.GetAllocatedBytesForCurrentThread() - allocated) / times.Count / 1024;
            Console.WriteLine($"one plan for {services} × 1 on {10 * Nodes} nodes, {Describe(constraints)}: "
                + $"{BenchReport.Row(times, "ms")}  {kibibytes} KiB allocated");
        }
    }

    /// <summary>Go prints the benchmark's name, the number of iterations, and the nanoseconds of one.</summary>
    private static async Task<double> RunSwarmKitAsync(string binary, string name)
    {
        string[] arguments = ["-test.run", "^$", "-test.bench", $"^{name}$", "-test.benchtime", "1x"];
        var start = new ProcessStartInfo(binary, arguments) { UseShellExecute = false, RedirectStandardOutput = true };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        var words = output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return process.ExitCode == 0 && Array.IndexOf(words, "ns/op") is var unit and > 0
            ? double.Parse(words[unit - 1], CultureInfo.InvariantCulture) / 1e9
            : throw new InvalidOperationException($"{binary} did not run {name}: {output}");
    }
}
