using System.Globalization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Backups;

/// <summary>Checks a <see cref="VolumeBackupPolicy"/> without looking at the cluster's state. Returns every problem at once.</summary>
public static class BackupPolicyValidation
{
    private const int MaxKept = 100_000;

    /// <summary>The keys of <see cref="VolumeBackupPolicy.Keep"/>.</summary>
    private static readonly string[] Periods = [.. VolumeKeys.Table.Keys.Where(key => key.Parent == "backup.keep").Select(key => key.Leaf)];

    /// <summary>
    /// Each problem names its key below <c>backup</c>, such as <c>to</c> or <c>keep.daily</c>. That is also its label after
    /// <see cref="VolumeLabels.BackupPrefix"/>.
    /// </summary>
    public static IReadOnlyList<Problem> Check(VolumeBackupPolicy policy)
    {
        var found = new ProblemCollector();
        if (BackupRepository.FindProblem(policy.To ?? "") is { } problem)
            found.Add("to", problem);
        CheckSchedule(found, "schedule", policy.Schedule);
        foreach (var (period, count) in policy.Keep.OrderBy(keep => keep.Key, StringComparer.Ordinal))
            CheckKeep(found, period, count);
        CheckSecret(found, "password", policy.Password ?? "");
        if (policy.Env is { } env)
            CheckSecret(found, "env", env);
        CheckHook(found, "before", policy.Before is [] ? null : policy.Before, policy.BeforeService);
        CheckHook(found, "dump", policy.Dump, policy.DumpService);
        CheckSchedule(found, "verify", policy.Verify);
        return found.Problems;
    }

    private static void CheckSchedule(ProblemCollector found, string key, string? cron)
    {
        if (cron is not null && !CronSchedule.TryParse(cron, null, out _, out var error))
            found.Add(key, error);
    }

    private static void CheckHook(ProblemCollector found, string key, IReadOnlyList<string>? command, string? service)
    {
        found.When(command is [] || (command is [var program, ..] && string.IsNullOrWhiteSpace(program)), key, "the command is empty");
        found.When(command?.Any(word => word is null || word.Contains('\0', StringComparison.Ordinal)) == true, key,
            "the command must be a list of strings without NUL characters");
        found.When(service is not null && command is null, key, "the command is missing");
        found.When(service is "" || (service is not null && !PayloadValidation.IsName(service)), $"{key}.service",
            "expected the name of a service");
    }

    private static void CheckKeep(ProblemCollector found, string period, string count)
    {
        if (!Periods.Contains(period, StringComparer.Ordinal))
        {
            found.Add($"keep.{period}", Spelling.Nearest(period, Periods) is { } nearest
                ? $"unknown period '{period}': did you mean '{nearest}'?"
                : $"unknown period '{period}': use {string.Join(", ", Periods)}");
        }
        else if (!int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number is < 1 or > MaxKept)
        {
            found.Add($"keep.{period}", $"invalid count '{count}': expected a number from 1 to {MaxKept}");
        }
    }

    /// <summary>The value is not repeated: it may be the password itself.</summary>
    private static void CheckSecret(ProblemCollector found, string key, string name) =>
        found.When(name.Length == 0 || !PayloadValidation.IsName(name), key,
            "expected the name of a secret (at most 64 letters, digits, '-', '_' and '.'), not its content");
}
