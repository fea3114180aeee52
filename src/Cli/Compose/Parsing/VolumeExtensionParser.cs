using System.Globalization;
using System.Text;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Validation;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses a volume's <c>x-orch</c> into <see cref="VolumeLabels"/>, and checks them with the manager's own rules.</summary>
internal sealed class VolumeExtensionParser
{
    private readonly MapReader extension;
    private readonly Dictionary<string, ComposeSetting> settings = new(StringComparer.Ordinal);

    private VolumeExtensionParser(MapReader extension) => this.extension = extension;

    internal static IReadOnlyDictionary<string, ComposeSetting> Read(MapReader body) =>
        body.Map(ExtensionParser.Key) is { } map ? new VolumeExtensionParser(map).Read() : new Dictionary<string, ComposeSetting>();

    /// <summary>The path of a label's key, as in <c>volumes.data.x-orch.backup.to</c>.</summary>
    internal static string Subject(string volume, string label) =>
        $"volumes.{volume}.{ExtensionParser.Key}.{label[VolumeLabels.Prefix.Length..]}";

    private Dictionary<string, ComposeSetting> Read()
    {
        Add(VolumeLabels.Data, extension, "data", extension.OneOf("data", "follow", "local"));
        Add(VolumeLabels.Copies, extension, "copies", Count(extension, "copies"));
        Add(VolumeLabels.Every, extension, "every", extension.TextOrNumber("every"));
        ReadFailover();
        var backup = extension.Map("backup");
        if (backup is not null)
            ReadBackup(backup);
        extension.Close();

        var labels = settings.ToDictionary(s => s.Key, s => s.Value.Text, StringComparer.Ordinal);
        if (backup is not null)
            labels.TryAdd(VolumeLabels.BackupTo, ""); // an empty mapping is a mistake too
        foreach (var (label, message) in VolumeLabelValidation.Check(labels))
        {
            var key = label[VolumeLabels.Prefix.Length..];
            var setting = settings.GetValueOrDefault(label);
            var isConsequence = setting is null
                ? backup!.IsRefused(label[VolumeLabels.BackupPrefix.Length..])
                : (label == VolumeLabels.Every || VolumeLabels.IsFailover(label))
                    && !labels.ContainsKey(VolumeLabels.Copies) && extension.IsRefused("copies");
            if (!isConsequence)
                extension.Problems.Add(setting?.At ?? extension.LocationOf("backup")!.Value, $"{extension.Subject}.{key}: {message}");
        }

        return settings;
    }

    private void ReadFailover()
    {
        if (extension.Take("failover") is ScalarNode)
        {
            Add(VolumeLabels.Failover, extension, "failover", extension.TextOrNumber("failover"));
        }
        else if (extension.Map("failover") is { } map)
        {
            var maxAge = map.TextOrNumber("max_age");
            Add(maxAge == FailoverPolicy.Manual ? VolumeLabels.Failover : VolumeLabels.FailoverMaxAge, map, "max_age", maxAge);
            map.Close();
        }
    }

    private void ReadBackup(MapReader map)
    {
        Add(VolumeLabels.BackupTo, map, "to", map.Text("to"));
        Add(VolumeLabels.BackupSchedule, map, "schedule", map.TextOrNumber("schedule"));
        Add(VolumeLabels.BackupPassword, map, "password", map.TextOrNumber("password"));
        Add(VolumeLabels.BackupEnv, map, "env", map.TextOrNumber("env"));
        Add(VolumeLabels.BackupBefore, map, "before", map.Take("before") is ScalarNode ? map.TextOrNumber("before")
            : map.Words("before") is { } words ? Encoding.UTF8.GetString(ModelJson.Write(words)) : null);
        if (map.Map("keep") is { } keep)
        {
            foreach (var period in BackupPolicyValidation.Periods)
                Add(VolumeLabels.BackupKeepPrefix + period, keep, period, Count(keep, period));
            keep.Close();
        }

        map.Close();
    }

    private static string? Count(MapReader map, string key) => map.Count(key)?.ToString(CultureInfo.InvariantCulture);

    private void Add(string label, MapReader map, string key, string? text)
    {
        if (text is not null)
            settings[label] = new(text, map.Take(key)!.At);
    }
}
