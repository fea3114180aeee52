using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Standbys;
using Key = Orchestrator.Shared.Settings.SettingKey<Orchestrator.Shared.Model.Volumes.VolumePolicy>;

namespace Orchestrator.Shared.Volumes;

/// <summary>The keys of a volume's <c>x-orch</c>. They are stored as <see cref="VolumeLabels"/>, so no row lists a value.</summary>
public static class VolumeKeys
{
    private const int MaxCopies = 5;

    private static readonly TimeSpan MaxEvery = TimeSpan.FromDays(7);

    private static readonly SettingSyntax<string?> Text = SettingSyntax.Text();

    private static readonly SettingSyntax<TimeSpan?> Every = SettingSyntax.Duration(
        $"a duration from 1s to {MaxEvery.TotalHours}h, such as 10s or 5m", time => time?.TotalSeconds >= 1 && time <= MaxEvery);

    private static readonly SettingSyntax<string?> Failover = SettingSyntax.Text("manual, or the settings after and max_age") with
    {
        Shape = SettingShape.TextOrMapping, IsInRange = text => text == FailoverPolicy.Manual,
    };

    private static readonly SettingSyntax<string?> Attribute = SettingSyntax.Text("a node attribute, such as node.labels.zone")
        with { IsInRange = text => NodeAttributes.Find(text!) is not null };

    private static readonly SettingSyntax<string?> Command = SettingSyntax.Text("a string or a list of strings") with
    {
        Shape = SettingShape.Command,
        Explain = (_, text) => string.IsNullOrWhiteSpace(text) || text == "[]" ? "the command is empty"
            : text.Contains("{{", StringComparison.Ordinal) ? "the command cannot contain a template"
            : null,
    };

    public static SettingTable<VolumePolicy> Table { get; } = new(
    [
        Key.Create("data", SettingSyntax.Choice(StringComparison.Ordinal, "local", "follow", SharedFolderMounts.Mode), null,
            (p, v) => p with { Data = v > 0 ? VolumeDataMode.Follow : (VolumeDataMode?)v }),
        Key.Create("copies", SettingSyntax.Count(0, MaxCopies), null, (p, v) => p with { Copies = v ?? 0 }),
        Key.Create("every", Every, null, (p, v) => p with { Every = v ?? default }),
        Key.Create("spread", Attribute, null, (p, _) => p),

        // The policy of release 0.11.0 lacks these three, so FailoverPolicy reads their labels.
        Key.Create("failover", Failover, null, (p, _) => p),
        Key.Create("failover.after", SettingSyntax.Duration("a duration from 10s to 1h", FailoverPolicy.IsValidAfter), null, (p, _) => p),
        Key.Create("failover.max_age", SettingSyntax.Duration("a duration, such as 10m or 2h", _ => true), null, (p, _) => p),

        // BackupPolicyValidation checks these values, also for restores and for the swarm's own backups.
        Key.Mapping("backup"),
        Backup("to", Text, (b, v) => b with { To = v }),
        Backup("schedule", Text, (b, v) => b with { Schedule = v }),
        Backup("password", Text, (b, v) => b with { Password = v }) with { NamesSecret = true },
        Backup("env", Text, (b, v) => b with { Env = v }) with { NamesSecret = true },
        .. Hook("before", (b, v) => b with { Before = v }, (b, v) => b with { BeforeService = v }),
        .. Hook("dump", (b, v) => b with { Dump = v }, (b, v) => b with { DumpService = v }),
        Backup("verify", Text, (b, v) => b with { Verify = v }),
        Key.Mapping("backup.keep") with { IsOpen = true, Set = WithKept },
        Keep("last"),
        Keep("hourly"),
        Keep("daily"),
        Keep("weekly"),
        Keep("monthly"),
        Keep("yearly"),
        Keep(VolumeBackupPolicy.Requested),
    ]);

    private static Key Backup(string name, SettingSyntax syntax, Func<VolumeBackupPolicy, string, VolumeBackupPolicy> set) =>
        new($"backup.{name}", syntax) { Set = (policy, _, text) => policy with { Backup = set(BackupOf(policy), text) } };

    /// <summary>A command, or a mapping with the command and its service.</summary>
    private static Key[] Hook(
        string name, Func<VolumeBackupPolicy, IReadOnlyList<string>, VolumeBackupPolicy> setCommand,
        Func<VolumeBackupPolicy, string, VolumeBackupPolicy> setService)
    {
        var command = Backup(name, Command, (backup, text) => setCommand(backup, VolumeLabels.ParseCommand(text)));
        return
        [
            command,
            new($"{command.Name}.command", Command) { Set = command.Set, IsRequired = true },
            Backup($"{name}.service", Text, setService),
        ];
    }

    private static Key Keep(string period) => new($"backup.keep.{period}", new(SettingShape.Number, "a whole number")) { Set = WithKept };

    private static VolumePolicy WithKept(VolumePolicy policy, string key, string count)
    {
        var backup = BackupOf(policy);
        var keep = new SortedDictionary<string, string>(backup.Keep.ToDictionary(), StringComparer.Ordinal);
        keep[key.Split('.', 3)[2]] = count;
        return policy with { Backup = backup with { Keep = keep } };
    }

    private static VolumeBackupPolicy BackupOf(VolumePolicy policy) => policy.Backup ?? new() { To = "", Password = "" };
}
