using System.Globalization;
using System.Text;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Validation;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>The settings of a volume in a <see cref="RecoveredFile"/>.</summary>
internal static class RecoveredVolume
{
    /// <summary>The volume's <c>x-orch</c>. It is empty if the labels are invalid, as those from an earlier release may be.</summary>
    internal static YamlMap Extension(Mount mount, RecoveredFile file)
    {
        var labels = VolumeMounts.Labels(mount);
        if (VolumeLabelValidation.Check(labels).Count > 0)
            return new();
        var map = new YamlMap().Add("data", labels.GetValueOrDefault(VolumeLabels.Data))
            .Add("copies", Number(labels.GetValueOrDefault(VolumeLabels.Copies)))
            .Add("every", labels.GetValueOrDefault(VolumeLabels.Every));
        map = labels.TryGetValue(VolumeLabels.FailoverMaxAge, out var maxAge)
            ? map.Add("failover", new YamlMap().Add("max_age", maxAge))
            : map.Add("failover", labels.GetValueOrDefault(VolumeLabels.Failover));
        return VolumeMounts.Policy(mount).Backup is not { } backup ? map : map.Add("backup", new YamlMap()
            .Add("to", backup.To).Add("schedule", backup.Schedule)
            .Add("keep", BackupPolicyValidation.Periods.Aggregate(
                new YamlMap(), (keep, period) => keep.Add(period, Number(backup.Keep.GetValueOrDefault(period)))))
            .Add("password", file.Secret(backup.Password)).Add("env", backup.Env is { } env ? file.Secret(env) : null)
            .Add("before", labels.GetValueOrDefault(VolumeLabels.BackupBefore) is { } before ? Command(before, backup.Before) : null));
    }

    private static ComposeNode? Number(string? text) =>
        text is null ? null : YamlMap.Number(decimal.Parse(text, CultureInfo.InvariantCulture));

    private static ComposeNode Command(string label, IReadOnlyList<string> words) =>
        label == Encoding.UTF8.GetString(ModelJson.Write(words)) ? YamlMap.List(words.Select(YamlMap.Text)) : YamlMap.Text(label);
}
