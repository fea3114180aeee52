using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Validation;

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
        if (policy.Schedule is { } schedule && !CronSchedule.TryParse(schedule, null, out _, out var error))
            found.Add("schedule", error);
        foreach (var (period, count) in policy.Keep.OrderBy(keep => keep.Key, StringComparer.Ordinal))
            CheckKeep(found, period, count);
        CheckSecret(found, "password", policy.Password ?? "");
        if (policy.Env is { } env)
            CheckSecret(found, "env", env);
        found.When(policy.Before is [var program, ..] && string.IsNullOrWhiteSpace(program), "before", "the command is empty");
        found.When(policy.Before.Any(word => word is null || word.Contains('\0', StringComparison.Ordinal)), "before",
            "the command must be a list of strings without NUL characters");
        return found.Problems;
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
