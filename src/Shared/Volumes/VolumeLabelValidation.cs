using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Volumes;

/// <summary>
/// Checks the <see cref="VolumeLabels"/> of one volume. It is not part of <see cref="ServiceSpecValidation"/>, because a service keeps the
/// labels that an earlier release accepted.
/// </summary>
public static class VolumeLabelValidation
{
    /// <summary>Each problem names its label, which may be one that is missing.</summary>
    public static IReadOnlyList<Problem> Check(IReadOnlyDictionary<string, string> labels)
    {
        var found = new ProblemCollector();
        foreach (var (label, value) in labels.OrderBy(l => l.Key, StringComparer.Ordinal))
        {
            if (CheckValue(label, value) is { } message)
                found.Add(label, message);
        }

        found.When(VolumeLabels.Parse(labels) is { Copies: > 0, Data: VolumeDataMode.Local }, VolumeLabels.Copies,
            "standby copies need data that follows its task, but data is 'local': remove one of the two");
        found.When(labels.ContainsKey(VolumeLabels.Every) && !labels.ContainsKey(VolumeLabels.Copies), VolumeLabels.Every,
            "it is the time between two standby copies, and the volume has none: set copies too");
        foreach (var label in labels.Keys.Where(label => SharedFolderMounts.AreNamedBy(labels) && VolumeLabels.NamesCommand(label)).Take(1))
            found.Add(label, "the command would need a task on the node of the data, which a shared folder need not have: remove it");
        found.When(labels.ContainsKey(VolumeLabels.Spread) && !labels.ContainsKey(VolumeLabels.Copies), VolumeLabels.Spread,
            "it places standby copies, and the volume has none: set copies too");
        CheckFailover(found, labels);
        if (labels.Keys.Any(label => label.StartsWith(VolumeLabels.BackupPrefix, StringComparison.Ordinal)))
            CheckBackup(found, labels);
        return found.Problems;
    }

    private static string? CheckValue(string label, string value)
    {
        if (VolumeLabels.Find(label) is { Syntax: var syntax })
            return syntax.IsValid(value) ? syntax.Check(label, value) : $"expected {syntax.Expected}, not '{value}'";
        var keys = VolumeKeys.Table.Keys;
        var isReserved = keys.Any(key => $"{label}.".StartsWith($"{VolumeLabels.Prefix}{key.Name}.", StringComparison.Ordinal));
        var known = keys.Select(key => VolumeLabels.Prefix + key.Name).Where(name => VolumeLabels.Find(name) is not null);
        return isReserved ? $"unknown setting: use {string.Join(", ", known)}" : null;
    }

    private static void CheckFailover(ProblemCollector found, IReadOnlyDictionary<string, string> labels)
    {
        foreach (var label in labels.Keys.Where(VolumeLabels.IsFailover))
        {
            found.When(!labels.ContainsKey(VolumeLabels.Copies), label, "a failover needs a standby copy: set copies too");
            found.When(label != VolumeLabels.Failover && labels.ContainsKey(VolumeLabels.Failover), label,
                "it is for an automatic failover, but failover is manual: remove one of the two");
        }

        if (!labels.TryGetValue(VolumeLabels.FailoverMaxAge, out var maxAge))
            return;
        found.When(GoDuration.Parse(maxAge) <= VolumeLabels.Parse(labels).Every, VolumeLabels.FailoverMaxAge,
            $"it must be longer than the time between two copies (every: {labels.GetValueOrDefault(VolumeLabels.Every, "10s")})");
    }

    private static void CheckBackup(ProblemCollector found, IReadOnlyDictionary<string, string> labels)
    {
        // Without these two there would be no policy, and the mistakes in its other labels would stay hidden.
        var complete = labels.ToDictionary(StringComparer.Ordinal);
        complete.TryAdd(VolumeLabels.BackupTo, "");
        complete.TryAdd(VolumeLabels.BackupPassword, "");
        foreach (var problem in BackupPolicyValidation.Check(VolumeLabels.Parse(complete).Backup!))
        {
            var label = VolumeLabels.BackupPrefix + problem.Where;
            found.Add(label, label == VolumeLabels.BackupPassword && !labels.ContainsKey(label)
                ? "the password is missing: name a secret, with which restic encrypts the backups"
                : problem.Message);
        }
    }
}
