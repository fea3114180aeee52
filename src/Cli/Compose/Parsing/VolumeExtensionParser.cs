using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Standbys;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses a volume's <c>x-orch</c> into <see cref="VolumeLabels"/>, and checks them with the manager's own rules.</summary>
internal static class VolumeExtensionParser
{
    /// <param name="name">The key of the mapping with the settings.</param>
    internal static Dictionary<string, ComposeSetting> Read(MapReader body, string name = ComposeNames.Extension) =>
        ReadSettings(body.Map(name));

    internal static Dictionary<string, ComposeSetting> ReadSettings(MapReader? extension)
    {
        var settings = new Dictionary<string, ComposeSetting>(StringComparer.Ordinal);
        if (extension is null)
            return settings;
        foreach (var setting in SettingParser.Read(extension, VolumeKeys.Table.Keys))
        {
            var label = VolumeLabels.Prefix + setting.Key;
            settings[VolumeLabels.IsFailover(label) && setting.Text == FailoverPolicy.Manual ? VolumeLabels.Failover : label] = setting;
        }

        extension.Close();
        var labels = settings.ToDictionary(s => s.Key, s => s.Value.Text, StringComparer.Ordinal);
        var backup = extension.Take("backup") is MappingNode inner ? extension.Nested(inner, "backup") : null;
        if (backup is not null)
            labels.TryAdd(VolumeLabels.BackupTo, ""); // an empty mapping is a mistake too
        foreach (var (label, message) in VolumeLabelValidation.Check(labels))
        {
            var key = label[VolumeLabels.Prefix.Length..];
            var setting = settings.GetValueOrDefault(label);
            var isConsequence = setting is null
                ? backup!.IsRefused(label[VolumeLabels.BackupPrefix.Length..]) || labels.ContainsKey($"{label}.service")
                : VolumeLabels.NeedsCopies(label) && !labels.ContainsKey(VolumeLabels.Copies) && extension.IsRefused("copies");
            if (!isConsequence)
                extension.Problems.Add(setting?.At ?? extension.LocationOf("backup")!.Value, $"{extension.Subject}.{key}: {message}");
        }

        return settings;
    }
}
