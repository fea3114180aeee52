using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Worker.Disks;

/// <summary>Explains what stays on a disk that the clean-up cannot free, and names its largest user.</summary>
internal static class DiskReportPlan
{
    private const string Prune = "\"orch system prune --cluster --all\" removes those that no service names";

    /// <summary>The condition's message. Its percentages are rounded, because each new text is an entry in the cluster's log.</summary>
    /// <param name="steps">The whole inventory, measured.</param>
    internal static string Explain(IEnumerable<CleanupStep> steps, DiskCapacity disk)
    {
        var (bytes, inodes) = disk;
        var isOfInodes = inodes.Total > 0 && (double)inodes.Free / inodes.Total < (double)bytes.Free / bytes.Total;
        var (size, free, _) = isOfInodes ? inodes : bytes;
        var shares = steps.Where(step => !step.Item.IsOnOtherDisk)
            .Select(step => Describe(step) with { Amount = isOfInodes ? step.Item.Usage.Inodes : step.Item.Usage.Bytes }).ToList();
        shares.Add(new("files outside the data root", "\"du -xa\" on that node finds them")
        {
            Amount = size - free - shares.Sum(share => share.Amount),
        });
        var groups = Sum(shares, share => share.Group).Where(share => share.Amount * 100 / size > 0);
        var user = Sum(shares, share => share.User ?? share.Group).First();
        return $"the clean-up cannot bring {(isOfInodes ? "the inodes of the data root's disk" : "the disk of the data root")} below its "
            + $"high mark. These stay: {string.Join("; ", groups.Select(share => $"{Percent(share)} {share.Group}"))}. "
            + $"The largest user, with {Percent(user)}, is {user.User ?? user.Group}: {user.Advice}";

        string Percent(Share share) => FormattableString.Invariant($"{share.Amount * 100 / size}%");
    }

    private static IEnumerable<Share> Sum(List<Share> shares, Func<Share, string> key) => shares.GroupBy(key, StringComparer.Ordinal)
        .Select(same => same.MaxBy(share => share.Amount)! with { Amount = same.Sum(share => share.Amount) })
        .OrderByDescending(share => share.Amount);

    private static Share Describe(CleanupStep step)
    {
        var item = step.Item;
        var (name, service) = (ShellQuoting.Quote(item.Name), item.Container?.Service);
        var owner = service is null ? $"container {item.Name}" : $"service {service}";
        var original = VolumeCopyNames.ParseInternal(item.Name)?.Volume;
        return item.Kind switch
        {
            DiskItemKind.Volume => new(
                "volumes",
                item.IsOwned ? $"\"orch volume move {name} NODE\" takes it to another node" : "delete data in it, or enlarge the disk",
                $"volume {item.Name}"),
            DiskItemKind.FormerCopy => new(
                "old copies of volumes", $"\"orch volume rm {name}\" deletes it", $"the old copy {item.Name}"),
            DiskItemKind.StandbyCopy => new(
                "standby copies", "enlarge the disk, or lower the \"copies\" of that volume", $"the copy of volume {original}"),
            DiskItemKind.BackupBase => new(
                "bases of backups", "it gives way when the disk reaches its floor", $"the base of the backups of volume {original}"),
            DiskItemKind.Container => new("containers' own files", AdviseOnFiles(item), $"{owner}, with files outside its volumes"),
            DiskItemKind.ContainerLog => new("logs of containers", "give it the log option max-size", $"the log of {owner}"),
            DiskItemKind.TaskLogs => new("logs of ended tasks", "lower the daemon's \"task-logs\" limits"),
            DiskItemKind.Registry => new("content of the cluster's registry", "\"orch registry rm\" removes an image from it"),
            DiskItemKind.Foreign => new("other files in the data root", "orch has not put it there, so move it to another disk", item.Name),
            DiskItemKind.Records => new("the cluster's records and running builds", "\"du -xa\" on that node finds them"),
            _ => Describe(step.Kept ?? KeepReason.Recent),
        };
    }

    private static string AdviseOnFiles(DiskItem item) => item.Container switch
    {
        { IsEndedTask: true } or { Service: null } =>
            $"\"orch cp\" saves them, and \"orch rm --force {ShellQuoting.Quote(item.Name)}\" on that node deletes them",
        var task => $"\"orch service update --force {ShellQuoting.Quote(task!.Service!)}\" replaces the task, and those files are lost",
    };

    private static Share Describe(KeepReason reason) => reason switch
    {
        KeepReason.InUse => new("images and build cache in use", "run fewer services on that node, or enlarge the disk"),
        KeepReason.Needed => new("images that services or their rollbacks need", "remove unused stacks, or enlarge the disk"),
        KeepReason.ManagersUnknown => new("images that services may need (no manager has listed those)", "bring the managers back"),
        KeepReason.NoRegistry => new("images that no registry has (push or remove them)", Prune),
        KeepReason.RegistryUnreachable => new("images whose registry does not respond", Prune),
        KeepReason.Recent => new("images and build cache that were used a moment ago", "they give way later, or when a writer needs space"),
        KeepReason.CacheSettings => new("build cache that builder.gc keeps", "\"orch builder prune\" on that node removes it"),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    /// <param name="User">The item's own description; null: its group counts as one user.</param>
    private sealed record Share(string Group, string Advice, string? User = null)
    {
        internal long Amount { get; init; }
    }
}
