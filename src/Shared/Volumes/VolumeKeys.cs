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
            (p, v) => p with { Data = v > 0 ? VolumeDataMode.Follow : (VolumeDataMode?)v },
            "`follow`: the data moves with its task. `local`: a task may start elsewhere without it. "
            + "`shared`: [every node mounts it](shared-folders.md). The default is the cluster's."),
        Key.Create("copies", SettingSyntax.Count(0, MaxCopies), null, (p, v) => p with { Copies = v ?? 0 },
            "the number of [standby copies](volumes.md#standby-copies) on other nodes"),
        Key.Create("every", Every, null, (p, v) => p with { Every = v ?? default }, "the time between two standby copies; by default `10s`, and up to `1m` while copies take long"),
        Key.Create("spread", Attribute, null, (p, _) => p,
            "a node attribute such as `node.labels.zone`: [the copies get different values of it](volumes.md#copies-in-other-zones)"),

        // The policy of release 0.11.0 lacks these three, so FailoverPolicy reads their labels.
        Key.Create("failover", Failover, null, (p, _) => p, "`manual`, or the settings of an [automatic failover](volumes.md#failover)"),
        Key.Create("failover.after", SettingSyntax.Duration("a duration from 10s to 1h", FailoverPolicy.IsValidAfter), null, (p, _) => p,
            "the time from the node's last heartbeat until a standby takes over; by default the cluster's `--node-lost-after`"),
        Key.Create("failover.max_age", SettingSyntax.Duration("a duration, such as 10m or 2h", _ => true), null, (p, _) => p,
            "the maximum age of a copy for automatic failover; by default three times `every` and 30 s, or `3m30s` without `every`"),

        // BackupPolicyValidation checks these values, also for restores and for the swarm's own backups.
        Key.Mapping("backup", "[backups with restic](backups.md)"),
        Backup("to", Text, (b, v) => b with { To = v }, "the repository: `/DIRECTORY`, `sftp:USER@HOST:/PATH` or `s3:https://HOST/BUCKET`"),
        Backup("schedule", Text, (b, v) => b with { Schedule = v }, "five cron fields in UTC, or a name such as `@daily`"),
        Backup("password", Text, (b, v) => b with { Password = v }, "the top-level secret with the repository's password")
            with { NamesSecret = true },
        Backup("env", Text, (b, v) => b with { Env = v }, "the top-level secret with the storage's credentials, as lines `NAME=VALUE`")
            with { NamesSecret = true },
        .. Hook("before", "a command that runs in a task before the backup, such as a checkpoint",
            (b, v) => b with { Before = v }, (b, v) => b with { BeforeService = v }),
        .. Hook("dump", "a command whose [output is saved](backups.md#save-a-dump) instead of the files",
            (b, v) => b with { Dump = v }, (b, v) => b with { DumpService = v }),
        Backup("verify", Text, (b, v) => b with { Verify = v }, "the schedule of [test restores](backups.md#verify-the-backups)"),
        Key.Mapping("backup.keep", "the retention policy; without it, all snapshots are kept") with { IsOpen = true, Set = WithKept },
        Keep("last", "the number of most recent scheduled snapshots to keep"),
        Keep("hourly", "the number of hours for which the last snapshot is kept"),
        Keep("daily", "the number of days for which the last snapshot is kept"),
        Keep("weekly", "the number of weeks for which the last snapshot is kept"),
        Keep("monthly", "the number of months for which the last snapshot is kept"),
        Keep("yearly", "the number of years for which the last snapshot is kept"),
        Keep(VolumeBackupPolicy.Requested, "the number of most recent on-demand snapshots to keep; without it, all of them are kept"),
    ]);

    private static Key Backup(
        string name, SettingSyntax syntax, Func<VolumeBackupPolicy, string, VolumeBackupPolicy> set, string meaning) =>
        new($"backup.{name}", syntax, meaning) { Set = (policy, _, text) => policy with { Backup = set(BackupOf(policy), text) } };

    /// <summary>A command, or a mapping with the command and its service.</summary>
    private static Key[] Hook(
        string name, string meaning, Func<VolumeBackupPolicy, IReadOnlyList<string>, VolumeBackupPolicy> setCommand,
        Func<VolumeBackupPolicy, string, VolumeBackupPolicy> setService)
    {
        var command = Backup(name, Command, (backup, text) => setCommand(backup, VolumeLabels.ParseCommand(text)), meaning);
        return
        [
            command,
            new($"{command.Name}.command", Command, "a shell command, or a list of arguments") { Set = command.Set, IsRequired = true },
            Backup($"{name}.service", Text, setService, "the service whose task runs it; by default one that writes the volume"),
        ];
    }

    private static Key Keep(string period, string meaning) =>
        new($"backup.keep.{period}", new(SettingShape.Number, "a whole number"), meaning) { Set = WithKept };

    private static VolumePolicy WithKept(VolumePolicy policy, string key, string count)
    {
        var backup = BackupOf(policy);
        var keep = new SortedDictionary<string, string>(backup.Keep.ToDictionary(), StringComparer.Ordinal);
        keep[key.Split('.', 3)[2]] = count;
        return policy with { Backup = backup with { Keep = keep } };
    }

    private static VolumeBackupPolicy BackupOf(VolumePolicy policy) => policy.Backup ?? new() { To = "", Password = "" };
}
