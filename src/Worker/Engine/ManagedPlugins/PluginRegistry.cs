using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>Pulls and pushes plugins for one request.</summary>
internal sealed class PluginRegistry(Registries registries, RegistryAuth credentials, IProgress<ProgressMessage> progress)
{
    /// <summary>The permissions that a plugin in a registry needs.</summary>
    internal Task<IReadOnlyList<PluginPrivilege>> PrivilegesAsync(ImageReference remote, CancellationToken stop) =>
        registries.WithPluginAsync(
        remote, credentials, progress, async image => PrivilegePlan.For(PluginFolder.ReadConfig(await image.ConfigAsync(stop))), stop);

    /// <summary>Downloads a plugin into an empty folder. Returns its config.</summary>
    internal Task<PluginConfig> PullAsync(
        ImageReference remote, PluginFolder folder, IReadOnlyList<PluginPrivilege> granted, CancellationToken stop) =>
            registries.WithPluginAsync(
        remote, credentials, progress,
        async image =>
        {
            var config = PluginFolder.ReadConfig(await image.ConfigAsync(stop));
            if (PrivilegePlan.Missing(PrivilegePlan.For(config), granted) is { Count: > 0 } missing)
                throw ImageException.Invalid($"incorrect privileges: plugin {remote.Familiar} also needs {string.Join(", ", missing)}");
            await image.LayersAsync((layer, what) => folder.Unpack(layer, what, stop), stop);
            await Task.Run(() => folder.Pack(stop), stop);
            return config;
        },
        stop);

    internal Task PushAsync(ImageReference name, PluginConfig config, PluginFolder folder, CancellationToken stop) =>
        registries.PushPluginAsync(name, digest => Described(config, digest), folder.Layer, credentials, progress, stop);

    private static byte[] Described(PluginConfig config, string layer) =>
        ModelJson.Write(config with { Rootfs = new() { Type = "layers", DiffIds = [layer] } });
}
