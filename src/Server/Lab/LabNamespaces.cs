using System.Globalization;

namespace Orchestrator.Server.Lab;

/// <summary>Finds the processes in a lab's namespaces (namespaces(7)).</summary>
internal static class LabNamespaces
{
    private static readonly string[] Kinds = ["net", "mnt", "uts", "ipc", "pid", "cgroup"];
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The namespaces of a process, as the links in <c>/proc/PID/ns</c> name them. Empty if the process has ended.</summary>
    internal static IEnumerable<string> ForProcess(int pid) =>
        Kinds.Select(kind => Link($"/proc/{pid}/ns/{kind}")).OfType<string>();

    /// <summary>The processes that are in any of these namespaces.</summary>
    internal static IReadOnlySet<int> Inside(IEnumerable<(string Host, string Namespace)> namespaces)
    {
        var wanted = namespaces.Select(n => n.Namespace).ToHashSet(StringComparer.Ordinal);
        return wanted.Count == 0 ? new HashSet<int>() : Processes().Where(pid => ForProcess(pid).Any(wanted.Contains)).ToHashSet();
    }

    /// <summary>Waits until none of the processes is in these namespaces. Returns a message for each that still is.</summary>
    /// <param name="before">The processes that were in the namespaces while the lab was running. Others do not count: the kernel reuses
    /// namespace numbers at once, so they are in a new namespace with an old number.</param>
    internal static async Task<IReadOnlyList<string>> EmptyAsync(
        IEnumerable<(string Host, string Namespace)> namespaces, IReadOnlySet<int> before, TimeProvider time, CancellationToken stop)
    {
        var wanted = namespaces.ToDictionary(n => n.Namespace, n => n.Host, StringComparer.Ordinal);
        if (wanted.Count == 0)
            return [];
        var began = time.GetTimestamp();
        while (true)
        {
            var inside = before.SelectMany(pid => ForProcess(pid).Where(wanted.ContainsKey).Take(1).Select(ns => (pid, ns))).ToList();
            if (inside.Count == 0)
                return [];
            if (time.GetElapsedTime(began) > Timeout)
                return [.. inside.Select(i => $"process {i.pid} ({Name(i.pid)}) is not part of the lab, but uses {wanted[i.ns]}'s "
                    + $"namespace {i.ns}: stop it, then try again")];
            await Task.Delay(TimeSpan.FromMilliseconds(20), time, stop);
        }
    }

    private static IEnumerable<int> Processes() =>
        Directory.EnumerateDirectories("/proc").Select(Path.GetFileName).Where(n => n![0] is >= '0' and <= '9')
            .Select(n => int.Parse(n!, CultureInfo.InvariantCulture));

    private static string? Link(string path)
    {
        try
        {
            return new FileInfo(path).LinkTarget;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // the process ended in the meantime
        }
    }

    private static string Name(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/comm").Trim();
        }
        catch (IOException)
        {
            return "ended";
        }
    }
}
