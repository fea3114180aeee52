using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings in force, and their problems.</summary>
/// <param name="Values">The values by their keys, for a comparison with later ones.</param>
/// <param name="Warnings">Keys without effect.</param>
internal sealed record LoadedSettings(
    DaemonOptions Options, ImmutableSortedDictionary<string, ImmutableArray<string>> Values, ImmutableArray<Problem> Problems,
    ImmutableArray<string> Warnings)
{
    /// <summary>The certificates for TCP; null if the API does not use it.</summary>
    internal TlsCertificates? Tls { get; init; }

    /// <summary>The settings of the export of metrics; null: no export.</summary>
    internal OtlpSettings? Otlp { get; init; }
}

/// <summary>The effect of a reload of the settings.</summary>
/// <param name="Live">The keys whose new values take effect now.</param>
/// <param name="AfterRestart">The keys whose new values need a restart of the daemon.</param>
internal sealed record ReloadPlan(ImmutableArray<string> Live, ImmutableArray<string> AfterRestart);

/// <summary>Merges the daemon's flags and its configuration file.</summary>
internal static class SettingsPlan
{
    internal static ImmutableSortedDictionary<string, ImmutableArray<string>> Nothing { get; } =
        ImmutableSortedDictionary.Create<string, ImmutableArray<string>>(
        StringComparer.Ordinal);

    /// <summary>
    /// A flag replaces the file's value, also that of a list. All problems are found at once, each with the position of its value.
    /// </summary>
    internal static LoadedSettings Merge(
        ImmutableSortedDictionary<string, ImmutableArray<string>> flags, FileSettings file, IEnumerable<Problem> found)
    {
        var problems = found.ToList();
        var unused = file.Unused.ToList();
        var options = new DaemonOptions();
        var values = file.Settings.ToImmutableSortedDictionary(s => s.Key, s => s.Value.Values, StringComparer.Ordinal).SetItems(flags);
        foreach (var setting in DaemonSettings.All)
        {
            if (!values.TryGetValue(setting.Key, out var given))
                continue;
            if (setting.Kind == SettingKind.Integer && !FileSettings.IsInteger(given[0]))
                problems.Add(new(setting.Flag, $"'{given[0]}' is not a whole number"));
            else if (setting.Kind == SettingKind.Duration && GoDuration.Parse(given[0]) is null)
                problems.Add(Locate(new(setting.Flag, $"'{given[0]}' is not a duration: write it as in 6h or 1m30s"), flags, file));
            else if (setting.IsLenient && !flags.ContainsKey(setting.Key))
                options = SetValid(options, setting, file.Settings[setting.Key], unused);
            else
                options = setting.Set(options, given);
        }

        problems.AddRange(options.Check().Select(p => Locate(p, flags, file)));
        var twice = flags.Keys.Where(file.Settings.ContainsKey).ToList();
        return new(
            options, values, [.. problems],
            [.. unused,
                .. twice.Select(
                    key => $"{file.Settings[key].Where}: {key} is set both as a flag and in the configuration file: the flag wins")]);
    }

    /// <summary>Sets the valid values, so that an invalid item of a list does not cost the others, which may be restrictions.</summary>
    private static DaemonOptions SetValid(DaemonOptions options, DaemonSetting setting, FileSetting given, List<string> unused)
    {
        ImmutableArray<string> valid = [];
        foreach (var value in given.Values)
        {
            if (setting.Set(options, valid.Add(value)).Check().FirstOrDefault(p => p.Where == setting.Flag) is { } problem)
                unused.Add($"{given.Where}: '{value}' in {setting.Key} has no effect: {problem.Message}");
            else
                valid = valid.Add(value);
        }

        return valid.IsEmpty ? options : setting.Set(options, valid);
    }

    /// <summary>Names the file's key instead of the flag, if the value is from the file.</summary>
    internal static Problem Locate(Problem problem, ImmutableSortedDictionary<string, ImmutableArray<string>> flags, FileSettings file) =>
        DaemonSettings.All.FirstOrDefault(s => s.Flag == problem.Where) is { } setting && !flags.ContainsKey(setting.Key)
            && file.Settings.TryGetValue(setting.Key, out var value)
            ? problem with { Where = $"{value.Where}: {setting.Key}" }
            : problem;

    /// <summary>Compares the settings in force with new ones.</summary>
    internal static ReloadPlan Reload(
        ImmutableSortedDictionary<string, ImmutableArray<string>> before, ImmutableSortedDictionary<string, ImmutableArray<string>> after)
    {
        var changed = DaemonSettings.All.Where(s => !before.GetValueOrDefault(s.Key, []).SequenceEqual(after.GetValueOrDefault(s.Key, [])))
            .ToLookup(s => s.IsLive, s => s.Key);
        return new([.. changed[true]], [.. changed[false]]);
    }
}
