using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Volumes;

/// <summary>The drivers that a service's volumes need.</summary>
public static class VolumeDrivers
{
    private const string Local = "local";

    /// <summary>The plugin that makes the volume of a mount; null: every host can make it.</summary>
    public static string? PluginOf(Mount mount) =>
        mount.VolumeOptions?.DriverConfig?.Name is { Length: > 0 } name and not Local ? name : null;

    /// <summary>The plugins that a node needs for a task.</summary>
    public static IEnumerable<string> PluginsOf(TaskSpec task) =>
        (task.ContainerSpec?.Mounts ?? []).Select(PluginOf).OfType<string>().Distinct(StringComparer.Ordinal);

    /// <summary>Whether the node has the plugin.</summary>
    public static bool Has(NodeDescription? node, string plugin) =>
        node?.Engine.Plugins.Any(p => p.Type == PluginDescription.Volume && p.Name == plugin) ?? false;
}
