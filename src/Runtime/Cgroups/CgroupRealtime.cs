using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Cgroups;

/// <summary>
/// Real-time runtime in the groups above a container's (Documentation/scheduler/sched-rt-group.rst). A group can only give its children
/// what it has itself, and a new one has none.
/// </summary>
public static class CgroupRealtime
{
    private const string Runtime = "cpu.rt_runtime_us";
    private const string Period = "cpu.rt_period_us";

    /// <summary>Gives each group above, except for the root, the share that its children need after the writes.</summary>
    public static void ReserveRuntime(ImmutableArray<CgroupWrite> writes)
    {
        foreach (var write in writes.Where(w => w.File.EndsWith("/" + Runtime, StringComparison.Ordinal)))
        {
            var group = Path.GetDirectoryName(write.File)!;
            var period = CgroupStatParser.Number(writes.FirstOrDefault(w => w.File == $"{group}/{Period}").Value) ?? Number(group, Period);
            var more = (decimal)(CgroupStatParser.Number(write.Value) ?? 0) / Math.Max(1, period) - Share(group);
            if (more <= 0)
                continue;
            var ancestors = new Stack<string>();
            for (var at = Path.GetDirectoryName(group)!; File.Exists(
                $"{Path.GetDirectoryName(at)}/{Runtime}"); at = Path.GetDirectoryName(at)!)
                ancestors.Push(at);
            foreach (var ancestor in ancestors)
            {
                var needed = Directory.EnumerateDirectories(ancestor).Sum(Share) + more;
                if (needed > Share(ancestor))
                    KernelFile.Write(
                        $"{ancestor}/{Runtime}", decimal.Ceiling(needed * Number(ancestor, Period)).ToString(CultureInfo.InvariantCulture));
            }
        }
    }

    /// <summary>The group's share of one CPU. The kernel compares shares, because periods may differ.</summary>
    private static decimal Share(string group) => (decimal)Number(group, Runtime) / Math.Max(1, Number(group, Period));

    private static long Number(string group, string file) => CgroupStatParser.Number(KernelFile.ReadOrNull($"{group}/{file}")) ?? 0;
}
