using System.Collections.Immutable;
using Orchestrator.Runtime.Plugins;
using Json = Orchestrator.Worker.Volumes.Drivers.VolumeMessagesJson;

namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>The client of a volume plugin, in Docker's protocol. All methods throw <see cref="PluginException"/>.</summary>
/// <param name="limit">
/// Each method is called once, and the response has to come within this time; null: the protocol's own timeouts, with retries.
/// </param>
internal sealed class VolumePlugin(Plugin plugin, TimeSpan? limit = null)
{
    internal const string Kind = "VolumeDriver";

    private const string Global = "global";
    private const string Local = "local";

    private static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMinutes(1);

    private static readonly PluginMethod<PluginCreateRequest, PluginResponse> Create = new(
        $"{Kind}.Create", Json.PluginCreateRequest, Json.PluginResponse, LongTimeout);
    private static readonly PluginMethod<PluginNameRequest, PluginResponse> Remove = new($"{Kind}.Remove", Json.PluginNameRequest, Json.PluginResponse, LongTimeout);
    private static readonly PluginMethod<PluginMountRequest, PluginMountpoint> Mount = new(
        $"{Kind}.Mount", Json.PluginMountRequest, Json.PluginMountpoint, LongTimeout);
    private static readonly PluginMethod<PluginMountRequest, PluginResponse> Unmount = new(
        $"{Kind}.Unmount", Json.PluginMountRequest, Json.PluginResponse, LongTimeout);
    private static readonly PluginMethod<PluginNameRequest, PluginMountpoint> Path = new(
        $"{Kind}.Path", Json.PluginNameRequest, Json.PluginMountpoint, ShortTimeout);
    private static readonly PluginMethod<PluginNameRequest, PluginVolumeResponse> Get = new(
        $"{Kind}.Get", Json.PluginNameRequest, Json.PluginVolumeResponse, ShortTimeout);
    private static readonly PluginMethod<PluginEmptyRequest, PluginVolumesResponse> List = new(
        $"{Kind}.List", Json.PluginEmptyRequest, Json.PluginVolumesResponse, ShortTimeout);
    private static readonly PluginMethod<PluginEmptyRequest, PluginCapabilities> Capabilities = new(
        $"{Kind}.Capabilities", Json.PluginEmptyRequest, Json.PluginCapabilities, ShortTimeout);

    internal string Name => plugin.Name;

    internal Task CreateAsync(string name, IReadOnlyDictionary<string, string> options) => CallAsync(Create, new(name) { Opts = options });

    internal Task RemoveAsync(string name) => CallAsync(Remove, new(name));

    /// <summary>Returns the directory as the plugin names it, if it does.</summary>
    internal async Task<string?> MountAsync(string name, string id) => (await CallAsync(Mount, new(name, id))).Mountpoint;

    /// <summary>Returns the directory of a mounted volume on this host.</summary>
    /// <param name="path">The result of <see cref="MountAsync"/>.</param>
    internal async Task<string> LocateAsync(string name, string? path)
    {
        if (string.IsNullOrEmpty(path))
            path = (await CallAsync(Path, new(name))).Mountpoint;
        return path is ['/', ..]
            ? plugin.Location.OnHost(path)
            : throw new PluginException(PluginFault.Refused, $"{Mount.Name}: plugin {Name} named no directory, but '{path}'");
    }

    internal Task UnmountAsync(string name, string id) => CallAsync(Unmount, new(name, id));

    /// <summary>Null: the plugin does not have the volume. Plugins say so with an error of their own words.</summary>
    internal async Task<PluginVolume?> FindAsync(string name)
    {
        try
        {
            return (await CallAsync(Get, new(name))).Volume is { Name.Length: > 0 } volume ? volume : null;
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            return null;
        }
    }

    internal async Task<ImmutableArray<PluginVolume>> ListAsync() =>
        [.. ((await CallAsync(List, new())).Volumes ?? []).OfType<PluginVolume>().Where(volume => volume.Name.Length > 0)];

    internal async Task<string> ScopeAsync() => plugin.VolumeScope ??= await AskScopeAsync();

    private async Task<string> AskScopeAsync()
    {
        try
        {
            return string.Equals((await CallAsync(Capabilities, new())).Capabilities?.Scope, Global,
                StringComparison.OrdinalIgnoreCase) ? Global : Local;
        }
        catch (PluginException e) when (e.Fault == PluginFault.Refused)
        {
            return Local; // an older plugin without this method
        }
    }

    private Task<TResponse> CallAsync<TRequest, TResponse>(PluginMethod<TRequest, TResponse> method, TRequest request)
        where TResponse : PluginResponse => plugin.CallAsync(method, request, limit);
}
