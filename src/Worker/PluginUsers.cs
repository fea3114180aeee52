using Orchestrator.Worker.Engine.ManagedPlugins;
using Orchestrator.Worker.Network.Host;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker;

/// <summary>The volumes and networks that keep a managed plugin from being disabled.</summary>
internal static class PluginUsers
{
    /// <summary>Names one user of the plugin; null if it is unused.</summary>
    internal static async Task<string?> FindAsync(
        string plugin, InstalledPlugins installed, HostClusterVolumes clusterVolumes, VolumeStore volumes, INetworks networks)
    {
        bool Is(string driver) => installed.FindLocation(driver) is not null && installed.Find(driver).Name == plugin;

        if (clusterVolumes.MountedBy(plugin) is { } mounted)
            return $"cluster volume {mounted}";
        if (volumes.List().FirstOrDefault(volume => Is(volume.Volume.Driver)) is { } used)
            return $"volume {used.Volume.Name}";
        return (await networks.ListNetworksAsync(CancellationToken.None))
            .FirstOrDefault(network => Is(network.Driver) || Is(network.Plugins?.Ipam.Driver ?? "")) is { } network
            ? $"network {network.Name}"
            : null;
    }
}
