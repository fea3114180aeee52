using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Settings;

/// <summary>A setting in the configuration file, as the texts that the same flags would have.</summary>
/// <param name="Where">File, line and column.</param>
internal sealed record FileSetting(ImmutableArray<string> Values, string Where);

/// <summary>The settings in a configuration file, by their keys.</summary>
/// <param name="Unused">A warning for each of Docker's keys that has no effect here.</param>
internal sealed record FileSettings(ImmutableSortedDictionary<string, FileSetting> Settings, ImmutableArray<string> Unused)
{
    internal static readonly FileSettings None = new(ImmutableSortedDictionary.Create<string, FileSetting>(StringComparer.Ordinal), []);

    /// <param name="file">The file's path, for messages.</param>
    /// <param name="problems">Receives every problem, each with key, line and column.</param>
    internal static FileSettings Read(string json, string file, List<Problem> problems)
    {
        if (FileValue.Read(json, file, problems) is not { } root)
            return None;
        var parser = new Parser(file, problems);
        if (root.Kind != JsonTokenType.StartObject)
            problems.Add(new($"{file}:{root.Position}", "must be an object: {\"KEY\": VALUE, …}"));
        parser.Take(root, prefix: "");
        return new(parser.Settings.ToImmutable(), parser.Unused.ToImmutable());
    }

    private sealed class Parser(string file, List<Problem> problems)
    {
        internal ImmutableSortedDictionary<string, FileSetting>.Builder Settings { get; } =
            ImmutableSortedDictionary.CreateBuilder<string, FileSetting>(
            StringComparer.Ordinal);

        internal ImmutableArray<string>.Builder Unused { get; } = ImmutableArray.CreateBuilder<string>();

        /// <param name="prefix">The keys that lead to this object, each with a dot.</param>
        internal void Take(FileValue from, string prefix)
        {
            var seen = new Dictionary<string, FilePosition>(StringComparer.Ordinal);
            foreach (var member in from.Members)
            {
                var key = prefix + member.Key;
                if (!seen.TryAdd(key, member.Position))
                    Refuse(member, key, $"is set twice, first in line {seen[key].Line}");
                else if (DaemonSettings.Find(key) is { } setting)
                    Take(member, setting);
                else if (DaemonSettings.All.Any(s => s.Key.StartsWith(key + '.', StringComparison.Ordinal)))
                    TakeInner(member, key);
                else if (IgnoredDockerSettings.Find(key) is { } dockers)
                    Judge(member, dockers);
                else
                    Refuse(member, key,
                        "is not a setting of the daemon"
                            + (Spelling.Nearest(key, DaemonSettings.All.Select(s => s.Key).Concat(IgnoredDockerSettings.Names)) is { } near
                                ? $", did you mean '{near}'?"
                                : ""));
            }
        }

        private void TakeInner(FileProperty member, string key)
        {
            if (member.Value.Kind == JsonTokenType.StartObject)
                Take(member.Value, key + '.');
            else if (member.Value.Kind != JsonTokenType.Null)
                Reject(member, key, "must be an object");
        }

        private void Take(FileProperty member, DaemonSetting setting)
        {
            if (member.Value.Kind == JsonTokenType.Null)
                return; // as in Docker, the same as no key
            if (Texts(member.Value, setting.Kind) is { } values)
                Settings[setting.Key] = new(values, $"{file}:{member.Value.Position}");
            else
                Reject(member, setting.Key, $"must be {Form(setting.Kind)}");
        }

        /// <summary>Handles a value of the wrong form: a warning if all settings at or below the key are lenient, else a problem.</summary>
        private void Reject(FileProperty member, string key, string why)
        {
            if (DaemonSettings.All.Where(s => s.Key == key || s.Key.StartsWith(key + '.', StringComparison.Ordinal)).All(s => s.IsLenient))
                Unused.Add($"{file}:{member.Position}: {key} has no effect: it {why}");
            else
                Refuse(member, key, why);
        }

        private void Judge(FileProperty member, DockerKey key)
        {
            var value = member.Value;
            if (value.Kind == JsonTokenType.Null || key.IsDefault(value))
                return;
            if (key.IsSecuritySetting?.Invoke(value) == true)
                Refuse(member, key.Name, key.Reason);
            else
                Unused.Add($"{file}:{member.Position}: {key.Name} has no effect: {key.Reason}");
        }

        private void Refuse(FileProperty member, string key, string why) => problems.Add(new($"{file}:{member.Position}: {key}", why));
    }

    /// <summary>The texts of a value; null: it does not have the setting's form.</summary>
    private static ImmutableArray<string>? Texts(FileValue value, SettingKind kind) => (kind, value.Kind) switch
    {
        (SettingKind.Text or SettingKind.Duration, JsonTokenType.String) => [value.Text],
        (SettingKind.Switch, JsonTokenType.True or JsonTokenType.False) => [value.Text],
        (SettingKind.Integer, JsonTokenType.Number) when IsInteger(value.Text) => [value.Text],
        (SettingKind.List, JsonTokenType.StartArray) => All(value.Items, i => i.Kind == JsonTokenType.String ? i.Text : null),
        (SettingKind.Pairs, JsonTokenType.StartObject) =>
            All(value.Members, m => m.Value.Kind == JsonTokenType.String ? $"{m.Key}={m.Value.Text}" : null),
        (SettingKind.Pools, JsonTokenType.StartArray) => All(value.Items, Pool),
        (SettingKind.Ulimits, JsonTokenType.StartObject) => All(value.Members, m => Ulimit(m.Key, m.Value)),
        _ => null,
    };

    private static ImmutableArray<string>? All<T>(ImmutableArray<T> items, Func<T, string?> text)
    {
        var texts = items.Select(text).ToList();
        return texts.Contains(null) ? null : [.. texts.OfType<string>()];
    }

    private static string? Pool(FileValue pool) =>
        Inner(pool, "base") is { Kind: JsonTokenType.String } range && Inner(pool, "size") is { Kind: JsonTokenType.Number } size
            && pool.Members.Length == 2
            ? $"base={range.Text},size={size.Text}"
            : null;

    private static string? Ulimit(string name, FileValue limit) =>
        Inner(limit, "Soft") is { Kind: JsonTokenType.Number } soft && Inner(limit, "Hard") is { Kind: JsonTokenType.Number } hard
            && limit.Members.All(m => m.Key.ToLowerInvariant() is "soft" or "hard" or "name")
            ? $"{name}={soft.Text}:{hard.Text}"
            : null;

    /// <summary>Docker reads the members of these objects in any case.</summary>
    private static FileValue? Inner(FileValue value, string key) =>
        value.Members.FirstOrDefault(m => m.Key.Equals(key, StringComparison.OrdinalIgnoreCase))?.Value;

    internal static bool IsInteger(string text) => int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _);

    private static string Form(SettingKind kind) => kind switch
    {
        SettingKind.Text => "text in quotes",
        SettingKind.Duration => "a duration in quotes: \"1h30m\"",
        SettingKind.Switch => "true or false",
        SettingKind.Integer => "a whole number",
        SettingKind.List => "a list of texts: [\"…\"]",
        SettingKind.Pairs => "an object whose values are texts in quotes: {\"max-size\": \"10m\"}",
        SettingKind.Pools => "a list of pools: [{\"base\": \"10.0.0.0/8\", \"size\": 24}]",
        SettingKind.Ulimits => "an object of limits: {\"nofile\": {\"Soft\": 1024, \"Hard\": 2048}}",
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
