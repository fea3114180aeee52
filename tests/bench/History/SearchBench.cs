using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.History;

/// <summary>The search for a text that only the first and the last line of a log have. The file is in the page cache.</summary>
internal static class SearchBench
{
    private const string Line = "2026-01-01T00:00:00Z INFO request served in 12 ms path=/index.html status=200 bytes=5120 agent=bench";
    private const int RecordBytes = 172, Rounds = 5;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var megabytes = arguments is [var given] ? long.Parse(given, CultureInfo.InvariantCulture) : 1024;
        await using var lab = await BenchLab.UpAsync(1, managers: 1);
        await InHostAsync(
            "orch", "service", "create", "--quiet", "--name", "web", "--init", "--log-opt", "max-size=100g", "busybox:latest", "sh", "-c",
            $"echo Deadlock; yes '{Line}' | head -n {(megabytes << 20) / RecordBytes}; echo Deadlock; exec sleep 1d");
        var file = Directory.GetFiles(Path.Combine(lab.Data("host1"), "containers"), "*-json.log", SearchOption.AllDirectories).Single();
        while (!(await InHostAsync("tail", "-n", "1", file)).Contains("Deadlock", StringComparison.Ordinal)
            || new FileInfo(file).Length < RecordBytes)
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        var (own, peer) = (new List<double>(), new List<double>());
        for (var round = 0; round < Rounds; round++)
        {
            own.Add(await MeasureAsync("orch", "service", "logs", "--grep", "deadlock", "web"));
            peer.Add(await MeasureAsync("env", "LC_ALL=C", "grep", "--ignore-case", "--fixed-strings", "deadlock", file));
        }

        BenchReport.Print($"a search in {new FileInfo(file).Length >> 20} MiB", "orch", own, "grep", peer, "s");
        return 0;

        Task<string> InHostAsync(params string[] command) => lab.RunAsync("exec", ["host1", "--", .. command]);

        async Task<double> MeasureAsync(params string[] command)
        {
            var watch = Stopwatch.StartNew();
            var found = (await InHostAsync(command)).AsSpan().Count('\n');
            return found == 2 ? watch.Elapsed.TotalSeconds : throw new InvalidOperationException($"{command[0]} has found {found} lines");
        }
    }
}
