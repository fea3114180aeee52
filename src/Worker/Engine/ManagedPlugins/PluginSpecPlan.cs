using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>The directories of the host that a plugin's program uses.</summary>
/// <param name="Sockets">In which the plugin's socket appears.</param>
/// <param name="Files">With the generated files of /etc.</param>
internal sealed record ProgramFolders(PluginFolder Own, string Sockets, string Files);

/// <summary>The OCI specification of a plugin's program.</summary>
internal static class PluginSpecPlan
{
    /// <summary>The directory in which a plugin creates its socket.</summary>
    private const string Sockets = "/run/docker/plugins";

    private const string Host = "host";

    /// <summary>The settings of a container with a plugin's permissions.</summary>
    internal static HostConfig HostOf(InstalledPlugin plugin) => new()
    {
        NetworkMode = Host, // see Build
        PidMode = plugin.Config.PidHost ? Host : "",
        IpcMode = plugin.Config.IpcHost ? Host : "",
        CapAdd = plugin.Config.Linux.Capabilities,
        DeviceCgroupRules = plugin.Config.Linux.AllowAllDevices ? ["a *:* rwm"] : [],
        Devices =
        [
            .. plugin.Settings.Devices.Select(device => device.Path).OfType<string>()
                .Select(path => new DeviceMapping { PathOnHost = path, PathInContainer = path }),
        ],
    };

    /// <param name="id">The program's ID in the runtime.</param>
    internal static OciSpec Build(
        string id, InstalledPlugin plugin, ProgramFolders folders, ImmutableArray<GrantedDevice> devices, HostFacts facts)
    {
        var config = plugin.Config;
        var mounts = plugin.Settings.Mounts.Select(Mount).Append(Bind(folders.Sockets, Sockets));
        if (config.PropagatedMount.Length > 0)
            mounts = mounts.Append(Bind(folders.Own.Propagated, config.PropagatedMount, "rshared"));
        var command = new ContainerConfig
        {
            Cmd = [.. config.Entrypoint, .. plugin.Settings.Args], Env = plugin.Settings.Env, WorkingDir = config.WorkDir,
        };
        var start = new StartFacts
        {
            NetnsPath = null,
            User = new() { Uid = config.User.Uid, Gid = config.User.Gid },
            Home = "/",
            FilesDirectory = folders.Files,
            Devices = devices,
            Inherited = [.. mounts],
        };
        var spec = SpecPlan.Build(id, command, HostOf(plugin), start, facts);
        // A plugin has the host's network or, as with Docker, none.
        return config.Network.Type == Host
            ? spec
            : spec with { Linux = spec.Linux with { Namespaces = spec.Linux.Namespaces.Add(new() { Type = "network" }) } };
    }

    private static OciMount Mount(PluginMount mount) => new()
    {
        Destination = mount.Destination,
        Source = mount.Source,
        Type = mount.Type.Length > 0 ? mount.Type : "bind",
        Options = mount.Options.Contains("rbind") && mount.Options.Contains("ro") ? [.. mount.Options, "rro"] : [.. mount.Options],
    };

    private static OciMount Bind(string source, string target, string propagation = "rprivate") =>
        new() { Destination = target, Source = source, Type = "bind", Options = ["rbind", propagation, "rw"] };
}
