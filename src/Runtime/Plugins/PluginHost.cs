using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Orchestrator.Runtime.Plugins;

/// <summary>An activated plugin, with the protocols that it speaks.</summary>
public sealed record Plugin(PluginLocation Location, PluginCaller Caller, PluginManifest Manifest)
{
    public string Name => Location.Name;

    /// <summary>The scope of a volume plugin, which is asked once after each activation; null until then.</summary>
    public string? VolumeScope { get; set; }

    /// <summary>Calls a method. A response that reports a failure becomes an exception.</summary>
    /// <param name="limit">
    /// The method is called once, and the response has to come within this time; null: the method's own timeout, with retries.
    /// </param>
    /// <exception cref="PluginException">The plugin refused, or did not respond in time.</exception>
    public async Task<TResponse> CallAsync<TRequest,
    TResponse>(PluginMethod<TRequest, TResponse> method, TRequest request, TimeSpan? limit)
        where TResponse : PluginResponse
    {
        var response = limit is { } timeout
            ? await Caller.TryAsync(method, request, timeout, CancellationToken.None)
            : await Caller.CallAsync(method, request, CancellationToken.None);
        return response.ErrorMessage is { } errorMessage ? throw new PluginException(PluginFault.Refused, $"{method.Name}: {errorMessage}") : response;
    }
}

/// <summary>The plugins of this host: programs that listen on a socket and take over a part of the engine's work.</summary>
public sealed class PluginHost(PluginDiscovery folders, TimeProvider time, ILogger log) : IDisposable
{
    /// <summary>The time that a list of plugins waits for one that does not respond.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(2);

    private static readonly PluginMethod<NoRequest, PluginManifest> Activate =
        new("Plugin.Activate", PluginJson.NoRequest, PluginJson.PluginManifest, PluginCaller.RetryTimeout);

    /// <summary>A host without plugins.</summary>
    public static PluginHost None { get; } = new(new PluginDiscovery("", []), TimeProvider.System, NullLogger.Instance);

    /// <summary>Finds an enabled managed plugin by its name.</summary>
    public Func<string, PluginLocation?> Managed { get; set; } = _ => null;

    /// <summary>The names of the enabled managed plugins.</summary>
    public Func<IEnumerable<string>> ManagedNames { get; set; } = () => [];

    private readonly Lock guard = new();
    private readonly Dictionary<string, Plugin> active = new(StringComparer.Ordinal);

    /// <summary>The plugins whose failure is in the log, so that each failure is there once.</summary>
    private readonly HashSet<string> logged = new(StringComparer.Ordinal);

    /// <summary>Returns the plugin, and waits for one that is starting.</summary>
    /// <param name="kind">The protocol that it has to speak: <c>VolumeDriver</c>.</param>
    /// <exception cref="PluginException">There is no such plugin, or it does not answer.</exception>
    public async Task<Plugin> GetAsync(string name, string kind, CancellationToken stop)
    {
        var location = await PluginCaller.RetryPipeline<PluginException>(time, e => e.Fault == PluginFault.NotFound)
            .ExecuteAsync(_ => ValueTask.FromResult(Find(name) ?? throw NotFound(name)), stop);
        var plugin = Known(location) ?? await ActivateAsync(location, caller => caller.CallAsync(Activate, NoRequest.Value, stop));
        return plugin.Manifest.Implements.Contains(kind)
            ? plugin
            : throw new PluginException(PluginFault.NotFound, $"plugin \"{name}\" is not a {kind}: it implements {Words(plugin.Manifest)}");
    }

    /// <summary>Returns the plugin if it answers now.</summary>
    /// <exception cref="PluginException">It does not answer, or does not speak the protocol.</exception>
    public async Task<Plugin> GetNowAsync(string name, string kind, CancellationToken stop) =>
        await TryAsync(name, stop) is { } plugin && plugin.Manifest.Implements.Contains(kind)
            ? plugin
            : throw new PluginException(PluginFault.Unreachable, $"plugin {name} is not available");

    /// <summary>Returns the plugins that answer now.</summary>
    public async Task<ImmutableArray<Plugin>> ListAsync(string kind, CancellationToken stop)
    {
        var found = await Task.WhenAll(
            folders.Names().Concat(ManagedNames()).Distinct(StringComparer.Ordinal).Select(name => TryAsync(name, stop)));
        return [.. found.OfType<Plugin>().Where(plugin => plugin.Manifest.Implements.Contains(kind))];
    }

    public void Dispose()
    {
        lock (guard)
        {
            foreach (var plugin in active.Values)
                plugin.Caller.Dispose();
            active.Clear();
        }
    }

    private async Task<Plugin?> TryAsync(string name, CancellationToken stop)
    {
        try
        {
            return Find(name) is not { } location ? null
                : Known(location) ?? await ActivateAsync(location, caller => caller.TryAsync(Activate, NoRequest.Value, ListTimeout, stop));
        }
        catch (Exception e) when (e is PluginException or IOException or UnauthorizedAccessException)
        {
            lock (guard)
            {
                if (!logged.Add(name))
                    return null;
            }

            log.PluginNotAvailable(name, e.Message);
            return null;
        }
    }

    /// <summary>A plugin removes its socket when it ends. Then its last address is used, where it will listen again.</summary>
    private PluginLocation? Find(string name)
    {
        if ((Managed(name) ?? folders.Find(name)) is { } location)
            return location;
        lock (guard)
            return active.GetValueOrDefault(name)?.Location;
    }

    private Plugin? Known(PluginLocation location)
    {
        lock (guard)
            return active.TryGetValue(location.Name, out var plugin) && plugin.Location == location ? plugin : null;
    }

    private async Task<Plugin> ActivateAsync(PluginLocation location, Func<PluginCaller, Task<PluginManifest>> ask)
    {
        var caller = new PluginCaller(location, time);
        PluginManifest manifest;
        try
        {
            manifest = await ask(caller);
        }
        catch
        {
            caller.Dispose();
            throw;
        }

        var plugin = new Plugin(location, caller, manifest);
        lock (guard)
        {
            active[location.Name] = plugin; // a caller that this replaces may still be in use, so it is not disposed
            logged.Remove(location.Name);
        }

        log.PluginActivated(location.Name, Words(manifest));
        return plugin;
    }

    private PluginException NotFound(string name) => new(
        PluginFault.NotFound,
        $"plugin \"{name}\" not found" + (name.Contains('/') || name.Contains(':')
            ? ": no managed plugin of this name is enabled: see 'docker plugin ls'"
            : $": no {name}.sock in {folders.Sockets}"));

    private static string Words(PluginManifest manifest) =>
        manifest.Implements.Count == 0 ? "nothing" : string.Join(", ", manifest.Implements);
}
