using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.ManagedPlugins;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>
/// <c>/plugins</c>: managed plugins, which the engine runs. Plugins that run by themselves are not in its lists: see <see
/// cref="Runtime.Plugins.PluginHost"/>.
/// </summary>
internal sealed class PluginApi(EngineDependencies parts)
{
    private InstalledPlugins Plugins => parts.Plugins;

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/plugins", Permission.Admin, ListAsync);
        router.Map("GET", "/plugins/privileges", Permission.Admin,
            async r => await r.ReplyAsync(await Registry(r, NoProgress.Progress).PrivilegesAsync(Remote(r), r.Stop)));
        router.MapCancellable("POST", "/plugins/pull", Permission.Admin, PullAsync);
        router.Map("POST", "/plugins/create", Permission.Admin, CreateAsync);
        router.Map("GET", "/plugins/{name*}/json", Permission.Admin, r => r.ReplyAsync(Plugins.Find(r.Argument("name"))));
        router.Map("DELETE", "/plugins/{name*}", Permission.Admin,
            async r => await r.ReplyAsync(await Plugins.RemoveAsync(r.Argument("name"), r.Flag("force"))));
        router.Map("POST", "/plugins/{name*}/enable", Permission.Admin, async r =>
        {
            await Plugins.EnableAsync(r.Argument("name"), (int)Math.Min(r.OptionalNumber("timeout") ?? 0, 3600));
            await r.ReplyAsync(200);
        });
        router.Map("POST", "/plugins/{name*}/disable", Permission.Admin, async r =>
        {
            await Plugins.DisableAsync(r.Argument("name"), r.Flag("force"));
            await r.ReplyAsync(200);
        });
        router.Map("POST", "/plugins/{name*}/set", Permission.Admin, async r =>
        {
            await Plugins.SetAsync(r.Argument("name"), await r.BodyAsync<IReadOnlyList<string>>());
            await r.ReplyAsync(204);
        });
        router.MapCancellable("POST", "/plugins/{name*}/push", Permission.Admin,
            r => JsonProgressStream.RunAsync(r, progress => Plugins.PushAsync(r.Argument("name"), Registry(r, progress), r.Stop)));
        router.Map("POST", "/plugins/{name*}/upgrade", Permission.Admin, async r =>
        {
            var granted = await r.BodyAsync<IReadOnlyList<PluginPrivilege>>();
            await JsonProgressStream.RunAsync(
                r, progress => Plugins.UpgradeAsync(r.Argument("name"), Remote(r), granted, Registry(r, progress), r.Stop));
        });
    }

    private async Task ListAsync(ApiRequest request)
    {
        var filters = request.Filters("enabled", "capability");
        var enabled = filters.Boolean("enabled");
        await request.ReplyAsync<IReadOnlyList<InstalledPlugin>>(
        [
            .. Plugins.List().Where(plugin => (enabled is null || plugin.Enabled == enabled)
                && filters.Any(
                    "capability",
                    wanted => plugin.Config.Interface.Types.Any(
                        type => Capability(type).Equals(wanted, StringComparison.OrdinalIgnoreCase)))),
        ]);
    }

    private async Task PullAsync(ApiRequest request)
    {
        var granted = await request.BodyAsync<IReadOnlyList<PluginPrivilege>>();
        var remote = Remote(request);
        var name = InstalledPlugins.NameOf(
            request.Query("name") is { Length: > 0 } given ? given : remote.Digest is null ? remote.Familiar : remote.FamiliarRepository);
        request.Http.Response.Headers["Docker-Plugin-Name"] = name; // by which the client sets and enables it
        await JsonProgressStream.RunAsync(
            request, progress => Plugins.PullAsync(remote, name, granted, Registry(request, progress), request.Stop));
    }

    private async Task CreateAsync(ApiRequest request)
    {
        var name = request.Query("name") is { Length: > 0 } given
            ? given
            : throw new ApiException(400, "query parameter 'name' is required");
        await Plugins.CreateAsync(name, request.Http.Request.Body, request.Stop);
        await request.ReplyAsync(204);
    }

    private PluginRegistry Registry(ApiRequest request, IProgress<ProgressMessage> progress) =>
        new(parts.Images.Registries, request.RegistryCredentials(), progress);

    private static ImageReference Remote(ApiRequest request) =>
        ImageReference.Parse(
            request.Query("remote") is { Length: > 0 } given ? given : throw new ApiException(400, "query parameter 'remote' is required"));

    /// <summary><c>volumedriver</c> of <c>docker.volumedriver/1.0</c>.</summary>
    private static string Capability(string type) => type.Split('/')[0].Split('.')[^1];
}
