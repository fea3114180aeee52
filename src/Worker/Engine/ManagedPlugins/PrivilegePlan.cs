using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>The permissions that a plugin needs, with Docker's names and descriptions.</summary>
internal static class PrivilegePlan
{
    internal static IReadOnlyList<PluginPrivilege> For(PluginConfig config)
    {
        var needed = new List<PluginPrivilege>();
        void Add(string name, string description, params IReadOnlyList<string> values) =>
            needed.Add(new() { Name = name, Description = description, Value = values });

        if (config.Network.Type is not ("" or "null" or "bridge"))
            Add("network", "permissions to access a network", config.Network.Type);
        if (config.IpcHost)
            Add("host ipc namespace", "allow access to host ipc namespace", "true");
        if (config.PidHost)
            Add("host pid namespace", "allow access to host pid namespace", "true");
        foreach (var mount in config.Mounts.Where(mount => mount.Source is not null))
            Add("mount", "host path to mount", mount.Source!);
        foreach (var device in config.Linux.Devices.Where(device => device.Path is not null))
            Add("device", "host device to access", device.Path!);
        if (config.Linux.AllowAllDevices)
            Add("allow-all-devices", "allow 'rwm' access to all devices", "true");
        if (config.Linux.Capabilities.Count > 0)
            Add("capabilities", "list of additional capabilities required", config.Linux.Capabilities);
        return needed;
    }

    /// <summary>The names of the needed permissions that were not granted.</summary>
    internal static IReadOnlyList<string> Missing(IReadOnlyList<PluginPrivilege> needed, IReadOnlyList<PluginPrivilege> granted)
    {
        var given = granted.SelectMany(Words).ToHashSet(StringComparer.Ordinal);
        return [.. needed.SelectMany(Words).Where(word => !given.Contains(word))];
    }

    private static IEnumerable<string> Words(PluginPrivilege privilege) => privilege.Value.Select(value => $"{privilege.Name}: {value}");
}
