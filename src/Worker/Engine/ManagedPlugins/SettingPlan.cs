using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.ManagedPlugins;

/// <summary>A plugin's settings: those of its config, and what <c>docker plugin set NAME[.FIELD]=VALUE</c> changes.</summary>
internal static class SettingPlan
{
    private const string Value = "value";
    private const string Path = "path";
    private const string Source = "source";

    internal static PluginSettings Initial(PluginConfig config) => new()
    {
        Mounts = config.Mounts,
        Devices = config.Linux.Devices,
        Env = [.. config.Env.Where(variable => variable.Value is not null).Select(variable => $"{variable.Name}={variable.Value}")],
        Args = config.Args.Value,
    };

    /// <summary>Applies all changes, or reports every one that is not possible.</summary>
    internal static PluginSettings Set(InstalledPlugin plugin, IReadOnlyList<string> changes, List<Problem> problems)
    {
        var settings = plugin.Settings;
        foreach (var change in changes)
        {
            var (asked, text) = change.IndexOf('=') is var at and >= 0 ? (change[..at], change[(at + 1)..]) : (change, "");
            var (name, field) = asked.LastIndexOf('.') is var dot and > 0 ? (asked[..dot], asked[(dot + 1)..]) : (asked, null);
            if (name.Length == 0)
                problems.Add(new Problem("", $"invalid setting '{change}': write NAME[.FIELD]=VALUE"));
            else if (Apply(plugin.Config, settings, name, field, text) is { } changed)
                settings = changed;
            else
                problems.Add(new Problem("", $"\"{asked}\" is not settable in plugin {plugin.Name}"));
        }

        return settings;
    }

    /// <summary>Null: the plugin has no such setting, or does not let the user change it.</summary>
    private static PluginSettings? Apply(PluginConfig config, PluginSettings settings, string name, string? field, string text)
    {
        if (config.Env.FirstOrDefault(variable => variable.Name == name) is { } variable)
        {
            return MaySet(variable.Settable, field, Value)
                ? settings with { Env = [.. settings.Env.Where(set => set.Split('=')[0] != name), $"{name}={text}"] }
                : null;
        }

        if (config.Mounts.FirstOrDefault(mount => mount.Name == name) is { } mount)
        {
            return MaySet(mount.Settable, field, Source)
                ? settings with { Mounts = [.. settings.Mounts.Select(known => known.Name == name ? known with { Source = text } : known)] }
                : null;
        }

        if (config.Linux.Devices.FirstOrDefault(device => device.Name == name) is { } device)
        {
            return MaySet(device.Settable, field, Path)
                ? settings with { Devices = [.. settings.Devices.Select(known => known.Name == name ? known with { Path = text } : known)] }
                : null;
        }

        return config.Args.Name == name && MaySet(config.Args.Settable, field, Value)
            ? settings with { Args = text.Split(' ', StringSplitOptions.RemoveEmptyEntries) }
            : null;
    }

    private static bool MaySet(IReadOnlyList<string> settable, string? field, string only) =>
        (field ?? only) == only && settable.Contains(only, StringComparer.Ordinal);
}
