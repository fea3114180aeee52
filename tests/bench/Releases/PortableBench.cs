using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Cluster;
using Orchestrator.Tests.Bench.Proxy;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Releases;

/// <summary>
/// The portable program beside the native one. The two take turns, and each turn gets five new hosts with three managers, because the
/// portable program is slowest when it runs a method for the first time.
/// </summary>
internal static class PortableBench
{
    private const int Replicas = 30, Services = 3;

    /// <summary>The kernel and the daemons go on with the work of the step before for a while.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    internal static async Task<int> RunAsync(string program, string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 3;
        var path = Path.GetFullPath(program);
        List<Turn> portable = [], native = [];
        for (var round = 0; round < rounds; round++)
        {
            portable.Add(await MeasureAsync(path));
            native.Add(await MeasureAsync(OrchBinary.Path));
        }

        Print("the first 30 replicas", turn => turn.Starts[0], "s");
        Print("the third 30 replicas", turn => turn.Starts[^1], "s");
        Print("the leader's resident memory, after the third 30", turn => turn.ResidentMemory, "MiB");
        Print("the part of it that is not the pages of files", turn => turn.OwnMemory, "MiB");
        Print("leader cut off: next write through a survivor", turn => turn.Failover, "s");
        return await ProxyBench.RunAsync(["beside", path, $"{rounds}"]);

        void Print(string title, Converter<Turn, double> figure, string unit) =>
            BenchReport.Print(title, "portable", portable.ConvertAll(figure), "native", native.ConvertAll(figure), unit);
    }

    private static async Task<Turn> MeasureAsync(string program)
    {
        await using var lab = await BenchLab.UpAsync(hosts: 5, managers: 3, program, "bench");
        var leader = await lab.LeaderAsync();
        var api = lab.Driver(leader);
        await api.PostAsync("networks/create", new JsonObject { ["Name"] = "bench", ["Driver"] = "overlay" });
        var starts = new double[Services];
        for (var index = 0; index < Services; index++)
        {
            await Task.Delay(Pause, TimeProvider.System);
            starts[index] = await api.StartServiceAsync($"web{index}", "busybox:latest", Replicas, 9000 + index, "bench");
        }

        var daemon = CpuTime.Pids([lab.Data(leader)]).Single(pid => PeerDaemon.CommandLine(pid).Split('\0') is [_, "daemon", ..]);
        var resident = ReadMiB(daemon, "VmRSS:");
        var own = resident - ReadMiB(daemon, "RssFile:");
        await Task.Delay(Pause, TimeProvider.System);
        return new(starts, resident, own, await LabBench.CutLeaderAsync(lab, round: 0));
    }

    private static double ReadMiB(int pid, string field) => double.Parse(
        File.ReadLines($"/proc/{pid}/status").First(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..^2],
        CultureInfo.InvariantCulture) / 1024;

    /// <param name="Starts">For each service, the seconds from its create request until its replicas run.</param>
    private sealed record Turn(double[] Starts, double ResidentMemory, double OwnMemory, double Failover);
}
