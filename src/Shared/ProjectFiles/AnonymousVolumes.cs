using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>The names that anonymous volumes get. A deploy, a client and a node have to arrive at the same.</summary>
public static class AnonymousVolumes
{
    /// <summary>The mounts that a deploy would have added if it could have read the image. A node adds them in its place.</summary>
    public static IEnumerable<Mount> ListForTask(ServiceTask task, string stack, IEnumerable<string> declared)
    {
        var mounts = task.Spec.ContainerSpec?.Mounts ?? [];
        var implied = ListImplied(mounts, declared);
        var slot = task.Slot > 0 ? FormattableString.Invariant($"_{task.Slot}") : "";
        return implied.Select(mount => MountEdits.WithLabels(
            mount with { Source = NewName(task.ServiceName, mount.Target, mounts.Concat(implied)) + slot },
            (StackSpec.NamespaceLabel, stack), (PathMounts.AnonymousLabel, "true")));
    }

    /// <summary>The name of the first replica's volume at one of the service's targets.</summary>
    public static string NameForFirstSlot(string service, string target, IEnumerable<string> targets) =>
        NewName(service, target, targets.Select(other => new Mount { Type = "volume", Target = other })) + "_1";

    public static string Clean(string target) => target.TrimEnd('/');

    public static List<Mount> ListImplied(IEnumerable<Mount> mounts, IEnumerable<string> declared) =>
    [
        .. declared.Select(Clean).Where(target => target is ['/', _, ..]).Except(mounts.Select(mount => Clean(mount.Target)))
            .Order(StringComparer.Ordinal).Select(target => new Mount { Type = "volume", Target = target }),
    ];

    public static string NewName(string service, string target, IEnumerable<Mount> all)
    {
        var slug = MountEdits.Slug(target);
        var isAmbiguous = all.Count(other => MountEdits.Slug(other.Target) == slug) > 1;
        return $"{service}_{slug}{(isAmbiguous ? MountEdits.Suffix(target) : "")}";
    }
}
