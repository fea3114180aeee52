using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine;

/// <summary>Reads the facts about this host that plans need.</summary>
internal static class HostReader
{
    /// <summary>
    /// The path of the cgroup that holds an instance's containers, the same in every hierarchy. The id keeps instances apart that share a
    /// parent.
    /// </summary>
    internal static string CgroupRoot(string? parent, string instance) =>
        string.IsNullOrEmpty(parent) ? $"/orch-{instance}" : $"/{parent.Trim('/')}/orch-{instance}";

    internal static HostFacts Read(string cgroupRoot)
    {
        var layout = CgroupLayout.Discover();
        return new HostFacts
        {
            Cpus = Environment.ProcessorCount,
            Hostname = Environment.MachineName,
            Limits = CgroupSupport.From(layout, MemoryNodes()),
            CgroupParent = cgroupRoot,
            Kernel = Environment.OSVersion.Version,
            AppArmor = SecurityModules.IsAppArmorEnabled(),
        };
    }

    /// <summary>The number of NUMA memory nodes, which is the highest node's number plus one. A kernel without NUMA has one node.</summary>
    private static int MemoryNodes()
    {
        const string online = "/sys/devices/system/node/online";
        var text = File.Exists(online) ? File.ReadAllText(online).Trim() : "0";
        return int.TryParse(text.Split(',', '-')[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var highest) ? highest + 1 : 1;
    }
}
