using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Worker.Agent;

/// <summary>Describes this machine to the cluster.</summary>
internal static class NodeFacts
{
    /// <param name="memory">The machine's memory in bytes.</param>
    internal static NodeDescription Describe(string engineVersion, IReadOnlyDictionary<string, string> labels, long memory) => new()
    {
        Hostname = Environment.MachineName,
        Platform = new Platform
        {
            Os = HostPlatform.Os,
            Architecture = HostPlatform.Machine,
        },
        Resources = new ResourceAmounts
        {
            NanoCpus = Environment.ProcessorCount * 1_000_000_000L,
            MemoryBytes = memory,
        },
        HeapLimitBytes = HeapLimit(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, memory),
        Engine = new EngineDescription
        {
            EngineVersion = engineVersion,
            Labels = labels,
            Plugins =
            [
                .. LogOptions.Drivers.Where(d => d != LogOptions.None).Select(d => new PluginDescription { Type = "Log", Name = d }),
                new PluginDescription { Type = "Network", Name = "bridge" },
                new PluginDescription { Type = "Network", Name = "macvlan" },
                new PluginDescription { Type = "Network", Name = "overlay" },
            ],
        },
    };

    /// <summary>The runtime reads the limit of the daemon's cgroup at its start. Without one it reports the machine's memory.</summary>
    internal static long? HeapLimit(long available, long memory) => available < memory / 4 * 3 ? available : null;

    internal static NodeDescription WithGenericResources(NodeDescription node, IReadOnlyList<GenericResource> units) =>
        node with { Resources = node.Resources with { GenericResources = units } };

    /// <summary>The same description with these drivers for volumes.</summary>
    internal static NodeDescription WithVolumeDrivers(NodeDescription node, IEnumerable<string> drivers) => node with
    {
        Engine = node.Engine with
        {
            Plugins =
            [
                .. node.Engine.Plugins.Where(p => p.Type != PluginDescription.Volume),
                .. drivers.Select(d => new PluginDescription { Type = PluginDescription.Volume, Name = d }),
            ],
        },
    };
}
