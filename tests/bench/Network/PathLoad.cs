using System.Diagnostics;
using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>
/// A server on the first CPU and a client on the second. The client keeps its connections and is suspended between its turns, so a turn can
/// be shorter than the machine's changes of speed. The server's counters in <c>/proc/PID/io</c> give the rate.
/// </summary>
/// <param name="unit">The increase of the counter for one unit of the rate.</param>
internal sealed class PathLoad(NetworkPath path, string counter, double unit) : IDisposable
{
    /// <summary>In this time a client that continues reaches its rate.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(20);

    /// <summary>A server that gets nothing for this time has everything that the suspended client had buffered.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(10);

    private BenchProgram? server;
    private BenchProgram? client;

    /// <summary>iperf3. The rate is in gigabits a second that the server has read.</summary>
    internal static Task<PathLoad> StreamAsync(NetworkPath path, int streams) => new PathLoad(path, "rchar", 1e9 / 8).StartAsync(
        $"iperf3 --server -p {path.Port} -i 0 --logfile /dev/null",
        $"iperf3 -c {path.Address} -p {path.Port} -P {streams} -t 0 -i 0 --logfile /dev/null");

    /// <summary>wrk with 32 connections. The rate is in thousands of responses a second, each of which is one write of nginx.</summary>
    internal static async Task<PathLoad> RequestAsync(NetworkPath path, string folder)
    {
        var file = Path.Combine(folder, $"nginx-{path.Server}-{path.Port}.conf");
        await File.WriteAllTextAsync(file, $$"""
            daemon off; master_process off; pid {{file}}.pid;
            events { }
            http { access_log off; keepalive_requests 100000000; server { listen {{path.Port}}; return 200 ok; } }
            """);
        return await new PathLoad(path, "syscw", 1000).StartAsync(
            $"nginx -e stderr -c {file}", $"wrk -t1 -c32 -d24h --timeout 60s http://{path.Address}:{path.Port}/");
    }

    /// <summary>Lets the client run for one turn, and returns the rate.</summary>
    internal async Task<double> MeasureAsync(TimeSpan turn)
    {
        PidFd.Kill(client!.Pid, Signals.Continue);
        await Task.Delay(WarmUp, TimeProvider.System);
        var (before, clock) = (ReadUnits(), Stopwatch.StartNew());
        await Task.Delay(turn, TimeProvider.System);
        var rate = (ReadUnits() - before) / clock.Elapsed.TotalSeconds;
        PidFd.Kill(client.Pid, Signals.Stop);
        do
        {
            before = ReadUnits();
            await Task.Delay(Silence, TimeProvider.System);
        }
        while (ReadUnits() > before);
        return rate;
    }

    /// <summary>Ends the client, and throws if it had ended before or reports errors.</summary>
    internal async Task FinishAsync()
    {
        var hadEnded = client!.HasExited;
        var printed = await client.InterruptAsync();
        if (hadEnded || printed.Contains("errors", StringComparison.Ordinal))
            throw new InvalidOperationException($"the load over {path.Title} has failed:\n{printed}");
    }

    public void Dispose()
    {
        client?.Dispose();
        server?.Dispose();
    }

    private async Task<PathLoad> StartAsync(string serverCommand, string clientCommand)
    {
        try
        {
            server = BenchProgram.Start(path.Server, ["taskset", "-c", "0", .. serverCommand.Split(' ')]);
            await BenchProgram.RunAsync(path.Server, Until($"ss -Hltn sport = {path.Port} | grep -q ."));
            // The path is open when a closed port refuses, which is curl's exit code 7.
            await BenchProgram.RunAsync(path.Client, Until($"curl -s -m 1 http://{path.Address}:1/; [ $? = 7 ]"));
            client = BenchProgram.Start(path.Client, ["taskset", "-c", "1", .. clientCommand.Split(' ')]);
            await MeasureAsync(TimeSpan.FromSeconds(1));
            return this;
        }
        catch
        {
            Dispose();
            throw;
        }

        static string Until(string condition) => $"timeout 60 sh -c 'until {condition}; do sleep 0.2; done'";
    }

    private double ReadUnits() => double.Parse(
        File.ReadLines($"/proc/{server!.Pid}/io").Select(line => line.Split(':')).First(words => words[0] == counter)[1],
        CultureInfo.InvariantCulture) / unit;
}
