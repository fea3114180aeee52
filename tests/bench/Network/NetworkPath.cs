using System.Globalization;
using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>The way from a client's network namespace to an address in a server's, each named by a process in it.</summary>
internal sealed record NetworkPath(string Title, int Client, int Server, string Address)
{
    /// <summary>Starts iperf3 and nginx in the server's namespace, on the first CPU.</summary>
    internal IEnumerable<BenchProgram> Serve(string folder)
    {
        var file = Path.Combine(folder, $"nginx-{Server}.conf");
        File.WriteAllText(file, $$"""
            daemon off; master_process off; pid {{file}}.pid;
            events { }
            http { access_log off; keepalive_requests 100000000; server { listen 80; return 200 ok; } }
            """);
        return
        [
            BenchProgram.Start(Server, "taskset", "-c", "0", "iperf3", "--server", "--logfile", "/dev/null"),
            BenchProgram.Start(Server, "taskset", "-c", "0", "nginx", "-e", "stderr", "-c", file),
        ];
    }

    internal Task WaitAsync() =>
        BenchProgram.RunAsync(Client, $"timeout 60 sh -c 'until curl -s -m 1 http://{Address}/; do sleep 0.2; done'");

    /// <summary>Gigabits a second that the server has received.</summary>
    internal async Task<double> StreamAsync(int streams, int seconds)
    {
        var printed = await BenchProgram.RunAsync(Client, $"taskset -c 1 iperf3 --json -c {Address} -P {streams} -t {seconds}");
        return JsonNode.Parse(printed)!["end"]!["sum_received"]!["bits_per_second"]!.GetValue<double>() / 1e9;
    }

    /// <summary>Thousands of requests a second, over 32 open connections.</summary>
    internal async Task<double> RequestAsync(int seconds)
    {
        var printed = await BenchProgram.RunAsync(Client, $"taskset -c 1 wrk -t1 -c32 -d{seconds}s http://{Address}/");
        return printed.Contains("errors", StringComparison.Ordinal)
            ? throw new InvalidOperationException($"requests over {Title} have failed:\n{printed}")
            : double.Parse(printed.Split("Requests/sec:")[1].Split('\n')[0], CultureInfo.InvariantCulture) / 1000;
    }
}
