using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>The result of wrk with 32 connections on the second CPU.</summary>
/// <param name="Rate">Requests a second.</param>
/// <param name="P99">In milliseconds.</param>
/// <param name="Cpu">The server's CPU time for a request, in microseconds.</param>
internal sealed record WrkRun(double Rate, double P99, double Cpu)
{
    /// <summary>Prints the numbers that <see cref="MeasureAsync"/> reads, as the last line.</summary>
    private const string Script = """
        function done(run, latency)
          local e = run.errors
          print(string.format("%d %d %d %d", run.requests, run.duration, latency:percentile(99), e.connect + e.read + e.write + e.status))
        end
        """;

    internal static async Task<WrkRun> MeasureAsync(BenchServer server, string url, int seconds, string folder)
    {
        var script = Path.Combine(folder, "report.lua");
        await File.WriteAllTextAsync(script, Script);
        var before = CpuTime.ReadSeconds(server.Pid);
        string[] arguments = ["-c", "1", "wrk", "-t1", "-c32", $"-d{seconds}s", "-s", script, "-H", "Accept-Encoding: gzip", url];

        // With OpenSSL's defaults wrk offers X25519, as browsers do. A host may prefer P-384, which makes a handshake five times as long.
        using var wrk = Process.Start(new ProcessStartInfo("taskset", arguments)
        {
            RedirectStandardOutput = true, UseShellExecute = false, Environment = { ["OPENSSL_CONF"] = "/dev/null" },
        })!;
        var output = await wrk.StandardOutput.ReadToEndAsync();
        await wrk.WaitForExitAsync();
        var cpu = CpuTime.ReadSeconds(server.Pid) - before;
        return wrk.ExitCode == 0
            && Array.ConvertAll(output.TrimEnd().Split('\n')[^1].Split(' '), word => double.Parse(word, CultureInfo.InvariantCulture))
                is [> 0 and var requests, var microseconds, var p99, 0]
            ? new(requests / microseconds * 1e6, p99 / 1000, cpu * 1e6 / requests)
            : throw new InvalidOperationException($"requests to {server.Name} have failed:\n{output}");
    }
}
