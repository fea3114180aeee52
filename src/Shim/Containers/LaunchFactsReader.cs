using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Reads the facts about the kernel and this process that launch plans need.</summary>
internal static class LaunchFactsReader
{
    private const int LimitCount = 16;

    internal static LaunchFacts Read() => new()
    {
        Kernel = Environment.OSVersion.Version,
        Cgroups = CgroupLayout.Discover(),
        Bounding = CurrentProcess.BoundingCapabilities(),
        Permitted = CurrentProcess.PermittedCapabilities(),
        Known = (2UL << int.Parse(File.ReadAllText("/proc/sys/kernel/cap_last_cap"), CultureInfo.InvariantCulture)) - 1,
        HardLimits = [.. Enumerable.Range(0, LimitCount).Select(CurrentProcess.HardLimit)],
        OomScoreAdj = int.Parse(File.ReadAllText("/proc/self/oom_score_adj"), CultureInfo.InvariantCulture),
    };
}
