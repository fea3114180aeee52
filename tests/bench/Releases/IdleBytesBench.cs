using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Releases;

/// <summary>The bytes that three idle managers with one quiet stack write and send, beside another release at the same time.</summary>
internal static class IdleBytesBench
{
    private const int Hosts = 3;

    private const string Stack = """
        x-orch: {volumes: {copies: 1}}
        services:
          web: {image: "busybox:latest", command: [httpd, -f, -p, "80"], deploy: {replicas: 3}, ports: ["8080:80"]}
          db: {image: "busybox:latest", command: [sh, -c, "date >/data/rows; exec sleep 1d"], volumes: ["data:/data"]}
        volumes: {data: {}}
        """;

    /// <summary>The pages that the host's processes have dirtied (proc(5), write_bytes), and the frames that its link has sent.</summary>
    private const string Counters = """
        cat /proc/[0-9]*/io 2>/dev/null | awk '$1 == "write_bytes:" { sum += $2 } END { printf "%.0f\n", sum }'
        sed -n 's/^ *eth0://p' /proc/net/dev | awk '{ print $9 }'
        """;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    internal static async Task<int> RunAsync(string former, string[] arguments)
    {
        var duration = TimeSpan.FromSeconds(arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 600);
        await using var ours = await BenchLab.UpAsync(Hosts, Hosts, OrchBinary.Path, "idle");
        await using var theirs = await BenchLab.UpAsync(Hosts, Hosts, Path.GetFullPath(former), "idle-former");
        var days = await Task.WhenAll(MeasureDayAsync(ours, duration), MeasureDayAsync(theirs, duration));
        Console.WriteLine($"three idle managers with one stack, in a day, from {duration.TotalSeconds} s");
        Print("written", days[0].Written, days[1].Written);
        Print("sent", days[0].Sent, days[1].Sent);
        return 0;

        static void Print(string what, double now, double before) =>
            Console.WriteLine($"  {what,-8} {now / 1e6,5:F0} MB; former {before / 1e6,5:F0} MB; ratio {now / before:F2}");
    }

    private static async Task<(double Written, double Sent)> MeasureDayAsync(BenchLab lab, TimeSpan duration)
    {
        await lab.RunAsync(
            "exec", "host1", "--", "sh", "-c", "printf '%s' \"$0\" | orch stack deploy -q --resolve-image never -c - idle", Stack);
        await Task.Delay(Settling, TimeProvider.System);
        var before = await ReadAsync(lab);
        await Task.Delay(duration, TimeProvider.System);
        var after = await ReadAsync(lab);
        var scale = TimeSpan.FromDays(1) / duration;
        return ((after.Written - before.Written) * scale, (after.Sent - before.Sent) * scale);
    }

    private static async Task<(double Written, double Sent)> ReadAsync(BenchLab lab)
    {
        var (written, sent) = (0.0, 0.0);
        foreach (var host in lab.Managers)
        {
            var lines = (await lab.RunAsync("exec", host, "--", "sh", "-c", Counters)).Split('\n');
            written += double.Parse(lines[0], CultureInfo.InvariantCulture);
            sent += double.Parse(lines[1], CultureInfo.InvariantCulture);
        }

        return (written, sent);
    }
}
