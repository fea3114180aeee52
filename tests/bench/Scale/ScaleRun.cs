using System.Diagnostics;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Scale.Agents;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>Fills the cluster with tasks and measures at several sizes. Then tasks end, nodes leave, and the leader dies.</summary>
internal sealed class ScaleRun(LoopbackManagers managers, Fleet fleet, ScaleOptions options)
{
    private const int Rounds = 31;

    /// <summary>A slow cluster gets fewer rounds, but at least five.</summary>
    private static readonly TimeSpan MaxRoundsTime = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(12);

    private readonly Workload workload = new(managers, options.Networked ?? 0, options.Published ?? 0)
    {
        Autoscaled = options.Autoscaled,
    };
    private readonly AgentContext agents = fleet.Context;

    /// <summary>Runs only while tasks are created and started, not during the measurements in between.</summary>
    private readonly Stopwatch placing = new();

    /// <summary>The CPU seconds of the three managers and of the agents in that time.</summary>
    private readonly double[] cpu = new double[4];
    private int created;
    private int probes;

    internal async Task<bool> RunAsync(CancellationToken stop)
    {
        var term = (await ManagerReading.ReadAsync(managers.Api, stop)).Term;
        await using var writes = new WriteProbe(managers.Daemons[managers.Leader].Socket);
        try
        {
            var joining = Stopwatch.StartNew();
            await fleet.JoinAsync(managers, stop);
            Console.WriteLine($"{options.Agents} agents joined in {joining.Elapsed.TotalSeconds:F1} s; small writes: {writes.Describe(0)}");
            await GrowAsync(writes, stop);
            if (options.Churn > TimeSpan.Zero)
                await new Churn(fleet, options).RunAsync(writes, stop);
        }
        finally
        {
            await writes.EndAsync();
            Console.WriteLine($"small writes during the whole run: {writes.Describe(0)}");
            var failures = agents.Failures.Select(f => $"{f.Value} {f.Key}").DefaultIfEmpty("0");
            Console.WriteLine($"failed sessions: {string.Join(", ", failures)}");
            Console.WriteLine($"terms begun by elections: {(await ReadManagersAsync()).Max(m => m.Term) - term}");
        }

        // An idle manager collects its garbage. The leader is not idle: it gets heartbeats.
        await Task.Delay(Rest, TimeProvider.System, stop);
        var follower = (await ReadManagersAsync()).Where((_, n) => n != managers.Leader).MinBy(m => m.Heap)!;
        Console.WriteLine(
            $"a follower at rest: heap {follower.Heap / 1e6:F0} MB with the nodes, of which Raft's log is {follower.LogBytes / 1e6:F0} MB; "
            + $"{follower.Heap / created:F0} B a task, {(follower.Heap - follower.LogBytes) / created:F0} B without the log");
        await LeaderChange.RunAsync(managers, fleet, stop);
        return true;
    }

    private async Task GrowAsync(WriteProbe writes, CancellationToken stop)
    {
        await StartOneReplicaAsync(stop); // compiles the agents' code
        var alone = await StartOneReplicaAsync(stop);
        var empty = await ReadManagersAsync();
        Console.WriteLine($"empty cluster: one replica {alone:F1} ms; leader resident {empty[managers.Leader].Resident / 1e6:F0} MB");
        if (options.Schedules > 0)
        {
            await workload.CreateSchedulesAsync(options.Schedules, stop);
            var withJobs = await StartOneReplicaAsync(stop);
            empty = await ReadManagersAsync(); // the costs of a task are counted from here
            var resident = empty[managers.Leader].Resident / 1e6;
            Console.WriteLine($"{options.Schedules} schedules: one replica {withJobs:F1} ms; leader resident {resident:F0} MB");
        }

        var release = (await managers.Api.GetAsync("version"))["Version"]!.GetValue<string>();
        var results = new List<ScalePoint>();
        foreach (var size in options.Sizes.Where(size => size < options.Tasks).Append(options.Tasks).Order().Distinct())
        {
            var firstWrite = writes.Count;
            ManagerReading[] readings;
            try
            {
                await FillAsync(size, stop);
            }
            finally
            {
                var (running, seconds) = (agents.Running, placing.Elapsed.TotalSeconds);
                Console.WriteLine($"{running} of {size} tasks placed and reported running in {seconds:F1} s: {running / seconds:F0}/s");
                Console.WriteLine($"    small writes since the last size: {writes.Describe(firstWrite)}");
                readings = await ReadManagersAsync();
                PrintCosts(empty, readings, Math.Max(running, 1));
            }

            var beside = await StartOneReplicaAsync(stop);
            Console.WriteLine($"    one replica: {beside:F1} ms, {beside / alone:F2} times that in the empty cluster");
            var added = readings[managers.Leader].Resident - empty[managers.Leader].Resident;
            results.Add(new(release, options.Agents, size, placing.Elapsed.TotalSeconds, added / 1e6, beside));
            if (options.Save is { } file)
                await ScalePoint.SaveAsync(file, results);
        }
    }

    /// <summary>Creates services until they have so many replicas in all, and waits until those run.</summary>
    private async Task FillAsync(int size, CancellationToken stop)
    {
        var (before, first, began) = (ReadCpu(), created, placing.Elapsed);
        placing.Start();
        try
        {
            while (created < size)
            {
                if (began + TimeSpan.FromSeconds((created - first) / options.StartRate) - placing.Elapsed is { Ticks: > 0 } early)
                    await Task.Delay(early, TimeProvider.System, stop);
                var replicas = Math.Min(options.Replicas ?? 1000, size - created);
                await workload.CreateAsync(replicas, replicas).WaitAsync(stop);
                created += replicas;
            }

            await fleet.UntilAsync(a => a.Running >= size, stop);
        }
        finally
        {
            placing.Stop();
            foreach (var (process, now) in ReadCpu().Index())
                cpu[process] += now - before[process];
        }
    }

    /// <summary>The median milliseconds from a create request until the managers acknowledge the report that the task runs.</summary>
    private async Task<double> StartOneReplicaAsync(CancellationToken stop)
    {
        var times = new List<double>();
        var clock = Stopwatch.StartNew();
        while (times.Count < (clock.Elapsed < MaxRoundsTime ? Rounds : 5))
        {
            var service = new WantedService($"single{++probes}", 1);
            var runs = agents.Awaited[service.Name] = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var began = Stopwatch.GetTimestamp();
            await managers.Api.PostAsync("services/create", service.ToSpec()).WaitAsync(stop);
            await runs.Task.WaitAsync(stop);
            times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            await managers.Api.DeleteAsync($"services/{service.Name}").WaitAsync(stop);
            await fleet.UntilAsync(a => a.Running <= created, stop);
            await Task.Delay(TimeSpan.FromMilliseconds(times[^1]), TimeProvider.System, stop); // lets the managers delete the task
        }

        return BenchReport.Median(times);
    }

    private void PrintCosts(ManagerReading[] empty, ManagerReading[] now, long tasks)
    {
        foreach (var (n, manager) in now.Index())
        {
            Console.WriteLine(
                $"    {(n == managers.Leader ? "leader  " : "follower")} CPU {cpu[n]:F1} s, {cpu[n] * 1e6 / tasks:F0} µs a task; "
                + $"resident {manager.Resident / 1e6:F0} MB, {(manager.Resident - empty[n].Resident) / tasks:F0} B a task; "
                + $"heap {manager.Heap / 1e6:F0} MB, {(manager.Heap - empty[n].Heap) / tasks:F0} B a task; "
                + $"GC pauses {manager.PauseSeconds - empty[n].PauseSeconds:F1} s; {manager.RunningTasks} running");
        }

        Console.WriteLine(
            $"    agents   CPU {cpu[3]:F1} s, {cpu[3] * 1e6 / tasks:F0} µs a task; resident {Environment.WorkingSet / 1e6:F0} MB");
    }

    /// <summary>Has a time limit of its own, so that a run that is over its limit still gets the figures.</summary>
    private async Task<ManagerReading[]> ReadManagersAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30), TimeProvider.System);
        return await ManagerReading.ReadAllAsync(managers, limit.Token);
    }

    private double[] ReadCpu() => [.. managers.Daemons.Select(d => d.CpuSeconds), Environment.CpuUsage.TotalTime.TotalSeconds];
}
