using System.Globalization;
using System.Text.Json;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>
/// A <see cref="VolumePolicy"/> as the labels of a volume in a mount. Every client can set labels, so they are its only stored form.
/// </summary>
public static class VolumeLabels
{
    public const string Prefix = "orch.";
    public const string Data = "orch.data";
    public const string Copies = "orch.copies";
    public const string Every = "orch.every";
    public const string Failover = "orch.failover";
    public const string FailoverMaxAge = Failover + ".max_age";
    public const string Backup = "orch.backup";
    public const string BackupPrefix = Backup + ".";
    public const string BackupTo = BackupPrefix + "to";
    public const string BackupSchedule = BackupPrefix + "schedule";
    public const string BackupKeepPrefix = BackupPrefix + "keep.";
    public const string BackupPassword = BackupPrefix + "password";
    public const string BackupEnv = BackupPrefix + "env";

    /// <summary>A command line for <c>/bin/sh -c</c>, or a JSON array.</summary>
    public const string BackupBefore = BackupPrefix + "before";

    public static bool IsPolicy(string label) =>
        label is Data or Copies or Every || IsFailover(label) || label.StartsWith(BackupPrefix, StringComparison.Ordinal);

    /// <summary>Release 0.11.0 takes these settings for plain labels.</summary>
    public static bool IsFailover(string label) => label is Failover or FailoverMaxAge;

    public static bool NamesSecret(string label) => label is BackupPassword or BackupEnv;

    /// <summary>Apply depends on the result. An invalid label counts as absent: the validation of a spec refuses it.</summary>
    public static VolumePolicy Parse(IReadOnlyDictionary<string, string> labels) => new()
    {
        Data = labels.GetValueOrDefault(Data) switch { "follow" => VolumeDataMode.Follow, "local" => VolumeDataMode.Local, _ => null },
        Copies = int.TryParse(labels.GetValueOrDefault(Copies), NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : 0,
        Every = GoDuration.Parse(labels.GetValueOrDefault(Every, "0")) is { Ticks: > 0 } every ? every : TimeSpan.Zero,
        Backup = !labels.TryGetValue(BackupTo, out var to) || !labels.TryGetValue(BackupPassword, out var password) ? null : new()
        {
            To = to, Password = password, Schedule = labels.GetValueOrDefault(BackupSchedule), Env = labels.GetValueOrDefault(BackupEnv),
            Before = labels.TryGetValue(BackupBefore, out var command) ? ParseCommand(command) : [],
            Keep = new SortedDictionary<string, string>(
                labels.Where(label => label.Key.StartsWith(BackupKeepPrefix, StringComparison.Ordinal))
                    .ToDictionary(label => label.Key[BackupKeepPrefix.Length..], label => label.Value, StringComparer.Ordinal),
                StringComparer.Ordinal),
        },
    };

    private static IReadOnlyList<string> ParseCommand(string command)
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
}
