using System.Text.Json;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Shared.Volumes;

/// <summary>
/// The <see cref="VolumeKeys"/> as the labels of a volume in a mount. Every client can set labels, so they are their only stored form.
/// </summary>
public static class VolumeLabels
{
    public const string Prefix = "orch.";
    public const string Data = VolumePolicy.DataLabel;
    public const string Copies = "orch.copies";
    public const string Every = "orch.every";
    public const string Spread = "orch.spread";
    public const string Failover = "orch.failover";
    public const string FailoverMaxAge = Failover + ".max_age";
    public const string FailoverAfter = Failover + ".after";
    public const string Backup = "orch.backup";
    public const string BackupPrefix = Backup + ".";
    public const string BackupTo = BackupPrefix + "to";
    public const string BackupPassword = BackupPrefix + "password";

    public static bool IsPolicy(string label) => label.StartsWith(BackupPrefix, StringComparison.Ordinal) || Find(label) is not null;

    /// <summary>Every mount of a shared folder says <c>data: shared</c>, so that alone agrees with the settings of any other.</summary>
    public static bool IsOwnSetting(KeyValuePair<string, string> label) =>
        IsPolicy(label.Key) && label is not { Key: Data, Value: SharedFolderMounts.Mode };

    /// <summary>Release 0.11.0 takes these settings for plain labels.</summary>
    public static bool IsFailover(string label) => label is Failover or FailoverMaxAge or FailoverAfter;

    /// <summary>The setting has a meaning only beside <see cref="Copies"/>.</summary>
    public static bool NeedsCopies(string label) => label is Every or Spread || IsFailover(label);

    public static bool NamesService(string label) => label is BackupPrefix + "before.service" or BackupPrefix + "dump.service";

    public static bool NamesCommand(string label) => label.Split('.') is ["orch", "backup", "before" or "dump", ..];

    public static bool NamesSecret(string label) => Find(label) is { NamesSecret: true };

    /// <summary>An invalid label counts as absent: the validation of a spec refuses it.</summary>
    public static VolumePolicy Parse(IReadOnlyDictionary<string, string> labels)
    {
        var policy = new VolumePolicy();
        foreach (var (label, text) in labels)
            policy = Find(label)?.Set!(policy, label[Prefix.Length..], text) ?? policy;
        if (policy.Copies > 0 && !labels.ContainsKey(Every))
            policy = policy with { Every = CopyIntervals.Default };
        return policy.Backup is null || (labels.ContainsKey(BackupTo) && labels.ContainsKey(BackupPassword))
            ? policy
            : policy with { Backup = null };
    }

    /// <param name="command">A command line for <c>/bin/sh -c</c>, or a JSON array.</param>
    public static IReadOnlyList<string> ParseCommand(string command)
    {
        try
        {
            return ModelJson.Read<IReadOnlyList<string>>(System.Text.Encoding.UTF8.GetBytes(command));
        }
        catch (JsonException)
        {
            return ["/bin/sh", "-c", command];
        }
    }

    internal static SettingKey<VolumePolicy>? Find(string label) =>
        label.StartsWith(Prefix, StringComparison.Ordinal) ? VolumeKeys.Table.Find(label[Prefix.Length..]) : null;
}
