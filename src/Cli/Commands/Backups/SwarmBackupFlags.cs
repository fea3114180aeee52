using System.CommandLine;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>The flags of <c>swarm update</c> for the swarm's backups into a repository. A flag that is absent changes nothing.</summary>
internal sealed class SwarmBackupFlags
{
    private const string Off = "none";
    private const string DefaultSchedule = "@hourly";

    private readonly Option<string?> to = Flags.Text(
        "--backup-to", $"Back up the cluster to this restic repository: a folder, sftp:… or s3:… ({Off}: disable)", "repository");
    private readonly Option<string?> schedule = Flags.Text(
        "--backup-schedule", $"Cron expression for the cluster's backups, in UTC (default {DefaultSchedule})", "cron");
    private readonly Option<string?> keep = Flags.Text(
        "--backup-keep", $"Retention: snapshots to keep, such as last=24,daily=30 (default and {Off}: no limit)", "periods");
    private readonly Option<string?> password = Flags.Text("--backup-password", "Name of the secret with the repository's password", "secret");
    private readonly Option<string?> env = Flags.Text(
        "--backup-env", $"Name of the secret with the repository's access keys, or {Off}", "secret");

    internal IEnumerable<Option> All => [to, schedule, keep, password, env];

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec)
    {
        if (!All.Any(call.Has))
            return spec;
        if (call.Get(to) == Off)
            return spec with { Backup = new() { To = "", Password = "" } };
        var old = spec.Backup ?? new() { To = "", Password = "", Schedule = DefaultSchedule };
        var policy = new VolumeBackupPolicy
        {
            To = call.Get(to) ?? old.To,
            Schedule = call.Get(schedule) ?? old.Schedule,
            Keep = call.Get(keep) is { } periods ? ReadKeep(periods) : old.Keep,
            Password = call.Get(password) ?? old.Password,
            Env = call.Get(env) == Off ? null : call.Get(env) ?? old.Env,
        };
        return BackupPolicyValidation.Check(policy) is [_, ..] problems
            ? throw new CommandException(string.Join("; ", problems.Select(p => $"--backup-{p.Where.Split('.')[0]}: {p.Message}")))
            : spec with { Backup = policy };
    }

    private static Dictionary<string, string> ReadKeep(string text)
    {
        var periods = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var item in text == Off ? [] : FlagFields.Split("--backup-keep", text))
        {
            if (item.Value is not { } count || !periods.TryAdd(item.Key.Trim(), count.Trim()))
                throw new CommandException($"invalid --backup-keep '{text}': specify each period once, as in last=24,daily=30");
        }

        return periods;
    }
}
