using System.Globalization;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes.Drivers;

/// <summary>The volumes that plugins have, also those that other hosts or programs have created.</summary>
internal sealed class PluginVolumeLister(PluginHost plugins)
{
    /// <summary>A plugin that is down must not hold up work on volumes that are not its own.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Asks every plugin that answers. The warnings name those that failed.</summary>
    internal async Task<(IReadOnlyList<PluginVolumes> Responses, IReadOnlyList<string> Warnings)> AskAsync(CancellationToken stop)
    {
        var warnings = new List<string>();
        var responses = new List<PluginVolumes>();
        foreach (var (name, asked) in (await PluginsAsync(stop)).Select(p => (p.Name, AskAsync(p))).ToList())
        {
            try
            {
                responses.Add(new(name, await asked));
            }
            catch (PluginException e)
            {
                responses.Add(new(name, null));
                warnings.Add($"list {name}: {e.Message}");
            }
        }

        return (responses, warnings);
    }

    /// <summary>Finds a volume by name; null if no plugin that answers has it.</summary>
    internal async Task<StoredVolume?> FindAsync(string name)
    {
        foreach (var plugin in await PluginsAsync(CancellationToken.None))
        {
            try
            {
                if (await plugin.FindAsync(name) is { } volume)
                    return Stored(plugin, volume, VolumeRequestPlan.Local);
            }
            catch (PluginException)
            {
                // As with Docker, a plugin that is down has no volumes.
            }
        }

        return null;
    }

    private async Task<IReadOnlyList<VolumePlugin>> PluginsAsync(CancellationToken stop) =>
        [.. (await plugins.ListAsync(VolumePlugin.Kind, stop)).Select(plugin => new VolumePlugin(plugin, CallTimeout))];

    private static async Task<IReadOnlyList<VolumeView>> AskAsync(VolumePlugin plugin)
    {
        var volumes = await plugin.ListAsync();
        var scope = volumes.IsEmpty ? VolumeRequestPlan.Local : await plugin.ScopeAsync();
        return [.. volumes.Select(v => new VolumeView(Stored(plugin, v, scope), v.Mountpoint, []))];
    }

    private static StoredVolume Stored(VolumePlugin plugin, PluginVolume volume, string scope) => new()
    {
        Name = volume.Name,
        Driver = plugin.Name,
        Scope = scope,
        Created = DateTimeOffset.TryParse(volume.CreatedAt, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var created)
            ? created
            : default,
    };
}
