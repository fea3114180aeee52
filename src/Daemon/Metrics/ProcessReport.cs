using System.Globalization;
using Orchestrator.Shared.Metrics;

namespace Orchestrator.Daemon.Metrics;

/// <summary>
/// Writes the resource usage of the daemon's own process, with the names that Prometheus' client libraries have agreed on.
/// </summary>
internal static class ProcessReport
{
    /// <summary>The start time of the daemon's process.</summary>
    internal static DateTimeOffset StartTime
    {
        get
        {
            using var self = System.Diagnostics.Process.GetCurrentProcess();
            return new(self.StartTime);
        }
    }

    internal static void Write(MetricList to)
    {
        using var self = System.Diagnostics.Process.GetCurrentProcess();
        to.Counter("process_cpu_seconds_total", "Total user and system CPU time spent in seconds.",
            Environment.CpuUsage.TotalTime.TotalSeconds);
        to.Gauge("process_resident_memory_bytes", "Resident memory size in bytes.", Environment.WorkingSet);
        to.Gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", self.VirtualMemorySize64);
        to.Gauge("process_start_time_seconds", "Start time of the process since unix epoch in seconds.",
            (StartTime - DateTimeOffset.UnixEpoch).TotalSeconds);
        to.Gauge("process_open_fds", "Number of open file descriptors.", Directory.GetFiles("/proc/self/fd").Length);
        if (MaxOpenFiles(File.ReadLines("/proc/self/limits")) is { } max)
            to.Gauge("process_max_fds", "Maximum number of open file descriptors.", max);
        to.Gauge("dotnet_total_memory_bytes", "Total known allocated memory", GC.GetTotalMemory(forceFullCollection: false));
        to.Counters("dotnet_collection_count_total", "GC collection count", "generation",
            Enumerable.Range(0, GC.MaxGeneration + 1)
                .Select(g => (g.ToString(CultureInfo.InvariantCulture), (double)GC.CollectionCount(g))));
        to.Counter("dotnet_gc_pause_seconds_total", "The time in which the process waited for the garbage collector",
            GC.GetTotalPauseDuration().TotalSeconds);
        to.Gauge("dotnet_threadpool_queue_length", "Work that waits for a thread", ThreadPool.PendingWorkItemCount);
    }

    /// <summary>The soft limit of open files; null: there is none.</summary>
    /// <param name="limits">The lines of <c>/proc/PID/limits</c>, see proc(5).</param>
    internal static long? MaxOpenFiles(IEnumerable<string> limits)
    {
        const string name = "Max open files";
        var line = limits.FirstOrDefault(l => l.StartsWith(name, StringComparison.Ordinal));
        return line is not null
            && long.TryParse(line[name.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0], NumberStyles.None,
                CultureInfo.InvariantCulture, out var max)
            ? max
            : null;
    }
}
