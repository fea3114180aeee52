using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>The CPU time of processes: on a busy machine a steadier figure than any rate.</summary>
internal static class CpuTime
{
    /// <summary>Linux counts in hundredths of a second (sysconf(_SC_CLK_TCK)) wherever orch runs.</summary>
    private const double Tick = 0.01;

    /// <summary>Seconds of all processes whose command line holds one of the roots, user and system.</summary>
    internal static double ReadSeconds(IReadOnlyList<string> roots) => Pids(roots).Sum(pid => Ticks($"/proc/{pid}")) * Tick;

    /// <summary>Seconds of one process, user and system.</summary>
    internal static double ReadSeconds(int pid) => Ticks($"/proc/{pid}") * Tick;

    internal static IEnumerable<int> Pids(IReadOnlyList<string> roots)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var pid))
                continue;
            var command = PeerDaemon.CommandLine(pid);
            if (roots.Any(root => command.Contains(root, StringComparison.Ordinal))
                && !command.Contains("slow-sync", StringComparison.Ordinal))
                yield return pid;
        }
    }

    /// <summary>proc(5), stat: fields 14 and 15, counted after the name, which may hold anything.</summary>
    private static long Ticks(string folder)
    {
        var stat = File.ReadAllText(Path.Combine(folder, "stat"));
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        return long.Parse(fields[11], CultureInfo.InvariantCulture) + long.Parse(fields[12], CultureInfo.InvariantCulture);
    }
}
