using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Releases;

/// <summary>The measurements of <c>services</c>, <c>memory</c> and <c>lab</c> for two releases, in turn, in one run.</summary>
internal static class SmallClusterBench
{
    /// <param name="arguments">The number of rounds. One replica, which is quick and varies most, gets five times as many.</param>
    internal static async Task<int> RunAsync(string former, string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 5;
        await CompareHostsAsync(Path.GetFullPath(former), rounds);
        await using var ours = await BenchLab.UpAsync(hosts: 3, managers: 3);
        await using var theirs = await BenchLab.UpAsync(hosts: 3, managers: 3, Path.GetFullPath(former), "former");
        var cuts = 0;
        await CompareAsync("leader cut off → next write", rounds, (ours, theirs), lab => LabBench.CutLeaderAsync(lab, cuts++));
        return 0;
    }

    private static async Task CompareHostsAsync(string former, int rounds)
    {
        await using var ours = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
        await using var theirs = PeerDaemon.Start("former", $"{former} {ServiceStart.DaemonWords}");
        using var ourApi = new EngineDriver(ours.Socket);
        using var theirApi = new EngineDriver(theirs.Socket);
        EngineDriver[] both = [ourApi, theirApi];
        foreach (var api in both)
            await ServiceStart.MakeReadyAsync(api);
        await CompareMemoryAsync("fresh");
        foreach (var api in both)
            await api.StartServiceAsync("one", "busybox:latest", 1, 9001, "bench");
        await CompareMemoryAsync("with one container");
        foreach (var api in both)
        {
            await api.RemoveServiceAsync("one");
            await ServiceStart.OnceAsync(api, 30); // warm-up
        }

        await CompareAsync("service create → 1 running", 5 * rounds, (ourApi, theirApi), api => ServiceStart.OnceAsync(api, 1));
        await CompareAsync("service create → 30 running", rounds, (ourApi, theirApi), api => ServiceStart.OnceAsync(api, 30));
        foreach (var api in both)
            await api.StartServiceAsync("web", "busybox:latest", 30, 9000, "bench");
        await CompareMemoryAsync("with 30 containers");
        foreach (var api in both)
            await api.RemoveServiceAsync("web");

        async Task CompareMemoryAsync(string state)
        {
            await Task.Delay(TimeSpan.FromSeconds(10), TimeProvider.System);
            var (a, b) = (IdleMemory.Sizes(ours), IdleMemory.Sizes(theirs));
            BenchReport.Print($"PSS of daemon and shim, {state}", "orch", [a.Daemon + a.Shim], "former", [b.Daemon + b.Shim], "MiB");
        }
    }

    private static async Task CompareAsync<T>(string title, int rounds, (T Ours, T Theirs) sides, Func<T, Task<double>> measure)
    {
        List<double> ours = [], theirs = [];
        for (var round = 0; round < rounds; round++)
        {
            ours.Add(await measure(sides.Ours) * 1000);
            theirs.Add(await measure(sides.Theirs) * 1000);
        }

        BenchReport.Print(title, "orch", ours, "former", theirs, "ms");
    }
}
