using System.Globalization;

namespace Orchestrator.Worker.Engine.Containers.Usage;

/// <summary>The host's CPU time, with which a container's is compared.</summary>
/// <param name="Total">Nanoseconds of all CPUs since boot, idle ones included.</param>
/// <param name="Online">The number of CPUs that are online.</param>
internal sealed record HostCpu(long Total, int Online)
{
    private const long NanosecondsPerTick = 10_000_000; // USER_HZ is 100

    /// <summary>
    /// user, nice, system, idle, iowait, irq, softirq: those that Docker adds up; steal and guest are left out, or they would count twice.
    /// </summary>
    private const int Fields = 7;

    internal static HostCpu Read() => Parse(File.ReadAllText("/proc/stat"));

    /// <summary>proc_stat(5).</summary>
    internal static HostCpu Parse(string text)
    {
        var total = 0L;
        var online = 0;
        foreach (var line in text.Split('\n'))
        {
            if (!line.StartsWith("cpu", StringComparison.Ordinal))
                continue;
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words[0] != "cpu")
                online++;
            else
                total = words.Skip(1).Take(Fields).Sum(w => long.Parse(w, CultureInfo.InvariantCulture)) * NanosecondsPerTick;
        }

        return new HostCpu(total, online);
    }
}
