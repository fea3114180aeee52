using System.Collections.Immutable;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>Writes new limits into a group that is in use: all of them, or none.</summary>
public static class CgroupChange
{
    private const string Memory = "/memory.limit_in_bytes";
    private const string Both = "/memory.memsw.limit_in_bytes";
    private const string Quota = "/cpu.cfs_quota_us";
    private const string Period = "/cpu.cfs_period_us";

    public static void Apply(ImmutableArray<CgroupWrite> writes)
    {
        var before = new Stack<CgroupWrite>();
        try
        {
            foreach (var write in Order(writes, file => CgroupStatParser.Number(KernelFile.ReadOrNull(file))))
            {
                var had = KernelFile.ReadOrNull(write.File)
                    ?? throw new RuntimeException($"The cgroup has no file {Path.GetFileName(write.File)}, so this limit cannot be set.");
                Write(write);
                before.Push(write with { Value = Restorable(write.File, had) });
            }
        }
        catch (Exception error) when (error is RuntimeException or LinuxException)
        {
            throw Undo(before, error as RuntimeException ?? new(error.Message, error));
        }
    }

    /// <summary>
    /// Sorts the writes so that each one is accepted. v1 always requires "memory ≤ memory and swap", so when both grow, the sum is written
    /// first. A quota and its period have an order, too.
    /// </summary>
    /// <param name="now">Returns the number that a file has now; null when it has none.</param>
    public static ImmutableArray<CgroupWrite> Order(ImmutableArray<CgroupWrite> writes, Func<string, long?> now)
    {
        var ordered = writes.ToList();
        var memory = ordered.FindIndex(w => w.File.EndsWith(Memory, StringComparison.Ordinal));
        var both = ordered.FindIndex(w => w.File.EndsWith(Both, StringComparison.Ordinal));
        if (memory >= 0 && both > memory && CgroupStatParser.Number(ordered[both].Value) is { } next
            && (next < 0 || next > now(ordered[memory].File)))
            (ordered[memory], ordered[both]) = (ordered[both], ordered[memory]);
        // No kernel refuses a shorter period with the old, longer quota for the group itself, but it may exceed the share of the parent
        // group. So a smaller quota is written first.
        var period = ordered.FindIndex(w => w.File.EndsWith(Period, StringComparison.Ordinal));
        var quota = ordered.FindIndex(w => w.File.EndsWith(Quota, StringComparison.Ordinal));
        if (period >= 0 && quota > period && CgroupStatParser.Number(ordered[quota].Value) is { } less && less > 0
            && (now(ordered[quota].File) is null or < 0 || less < now(ordered[quota].File)))
            (ordered[period], ordered[quota]) = (ordered[quota], ordered[period]);
        return [.. ordered];
    }

    /// <summary>
    /// Converts the text read from a file to the text that restores it, because some files have different formats for reading and writing.
    /// </summary>
    private static string Restorable(string file, string text)
    {
        var line = text.Split('\n')[0].Trim();
        return file.EndsWith("/memory.oom_control", StringComparison.Ordinal) ? line.Split(' ')[^1] : line;
    }

    private static void Write(CgroupWrite write)
    {
        try
        {
            KernelFile.Write(write.File, write.Value);
        }
        catch (LinuxException busy) when (busy.Errno == Errno.EBUSY && write.File.EndsWith(Memory, StringComparison.Ordinal))
        {
            throw new RuntimeException($"The container uses more memory than the new limit and cannot give it back: {busy.Message}", busy);
        }
    }

    private static RuntimeException Undo(Stack<CgroupWrite> before, RuntimeException failure)
    {
        var more = new List<Exception>();
        foreach (var (file, value) in before)
        {
            try
            {
                KernelFile.Write(file, value);
            }
            catch (LinuxException error)
            {
                more.Add(error);
            }
        }
        return more.Count == 0
            ? failure
            : new($"{failure.Message}; and the old limits could not be restored: {string.Join("; ", more.Select(e => e.Message))}",
                new AggregateException([failure, .. more]));
    }
}
