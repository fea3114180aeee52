using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Paths.Resolution;

/// <summary>
/// Gives each replica a named volume for an anonymous one, so that an upgrade hands it on, and it moves like any other. That holds for
/// the volumes that the image declares too. A deployed service keeps getting a new one with each task, which it may rely on.
/// </summary>
public static class AnonymousVolumePlan
{
    /// <summary>The mounts that a deploy would have added if it could have read the image. A node adds them in its place.</summary>
    public static IEnumerable<Mount> ListForTask(ServiceTask task, string stack, IEnumerable<string> declared)
    {
        var mounts = task.Spec.ContainerSpec?.Mounts ?? [];
        var implied = ListImplied(mounts, declared);
        var slot = task.Slot > 0 ? FormattableString.Invariant($"_{task.Slot}") : "";
        return implied.Select(mount => MountContext.WithLabels(
            mount with { Source = NewName(task.ServiceName, mount.Target, mounts.Concat(implied)) + slot },
            (StackSpec.NamespaceLabel, stack), (PathMounts.AnonymousLabel, "true")));
    }

    /// <summary>The name of the first replica's volume at one of the service's targets.</summary>
    public static string NameForFirstSlot(string service, string target, IEnumerable<string> targets) =>
        NewName(service, target, targets.Select(other => new Mount { Type = "volume", Target = other })) + "_1";

    /// <summary>The image could not be read, and any volume that it declares would be a new one that is kept.</summary>
    internal static bool IsLeftToNodes(ServiceSpec service, MountContext context)
    {
        var (image, deployed) = (service.TaskTemplate.ContainerSpec!.Image, context.FindDeployed(service));
        if (FindDeclared(image, context) is not null || FindStatedReason(service, context) is not null)
            return false;
        if (deployed is null or { HasUnreadImage: true })
            return true;
        return FindDeclared(deployed.Image, context) is { } former && ListImplied(deployed.Mounts, former).Count == 0;
    }

    internal static ServiceSpec Plan(ServiceSpec service, MountContext context)
    {
        var mounts = MountContext.MountsOf(service).ToList();
        var deployed = context.FindDeployed(service);
        var named = (deployed?.Mounts ?? []).Where(PathMounts.IsAnonymous).ToList();
        var image = service.TaskTemplate.ContainerSpec!.Image;
        var implied = ListImplied(mounts, FindDeclared(image, context) ?? named.Select(mount => mount.Target));
        var planned = mounts.ConvertAll(mount => IsAnonymous(mount) ? Name(mount) ?? mount : mount);
        return MountContext.WithMounts(service, planned.Concat(implied.Select(Name).OfType<Mount>()));

        Mount? Name(Mount mount)
        {
            var written = context.FindPath(service, mount);
            var known = named.Find(old => old.Target == mount.Target);
            if (written.IsLocal)
                return null;
            var isKept = known is not null || written is { AsksForVolume: true } or { IsShared: true };
            var isAdded = mounts.Contains(mount) && deployed?.Mounts.Any(old => Clean(old.Target) == Clean(mount.Target)) == false;
            var formerReason = isAdded ? null : FindFormerReason(deployed, mount.Target, context);
            var reason = isKept ? null : FindStatedReason(service, context) ?? formerReason;
            if (reason is not null)
            {
                if (!service.Mode.IsJob && deployed?.HasVolumesOf(image) != true)
                {
                    context.Lines.Add($"Each task of {service.Name} starts with an empty anonymous volume at {mount.Target}, {reason}; "
                        + "a mount there with \"x-orch: {data: follow}\" keeps it");
                }

                return null;
            }

            var slot = service.Mode.IsGlobal ? "" : "_{{.Task.Slot}}";
            var volume = known?.Source ?? (NewName(service.Name, mount.Target, mounts.Concat(implied)) + slot);
            if (known is null)
                context.Lines.Add($"The anonymous volume at {mount.Target} of {service.Name} is the volume {VolumeMounts.Render(volume, new(""), "", 1)}");
            var own = context.Volume(volume, mount.Target, [(PathMounts.AnonymousLabel, "true"), .. MountContext.Labels(written)]);
            var options = (mount.VolumeOptions ?? new()) with { Labels = own.VolumeOptions!.Labels };
            return mount with { Source = volume, VolumeOptions = options };
        }
    }

    private static bool IsAnonymous(Mount mount) => mount is { Type: "volume", Source: null or "" };

    private static string Clean(string target) => target.TrimEnd('/');

    private static IReadOnlyList<string>? FindDeclared(string image, MountContext context) =>
        context.Paths.Images.FirstOrDefault(known => known.Image == image)?.Targets;

    private static List<Mount> ListImplied(IEnumerable<Mount> mounts, IEnumerable<string> declared) =>
    [
        .. declared.Select(Clean).Where(target => target is ['/', _, ..]).Except(mounts.Select(mount => Clean(mount.Target)))
            .Order(StringComparer.Ordinal).Select(target => new Mount { Type = "volume", Target = target }),
    ];

    /// <summary>The reason in the file why the service's volumes stay anonymous; null if it has none.</summary>
    private static string? FindStatedReason(ServiceSpec service, MountContext context)
    {
        // A dialect that the deploy has chosen may be wrong, and must not cost data.
        if (context.Paths.IsDialectStated && context.Paths.Dialect == Dialect.Swarm.Name)
            return "as in Swarm";
        return service.Mode.IsJob || MountContext.IsAutoscaled(service) ? "because its tasks come and go" : null;
    }

    private static string? FindFormerReason(ServiceMounts? deployed, string target, MountContext context)
    {
        if (deployed is null or { HasUnreadImage: true })
            return null;
        var hadIt = deployed.Mounts.FirstOrDefault(old => Clean(old.Target) == Clean(target)) is { } mounted
            ? IsAnonymous(mounted)
            : FindDeclared(deployed.Image, context)?.Select(Clean).Contains(Clean(target)) != false;
        return hadIt ? "as it has done so far" : null;
    }

    private static string NewName(string service, string target, IEnumerable<Mount> all)
    {
        var slug = MountContext.Slug(target);
        var isAmbiguous = all.Count(other => MountContext.Slug(other.Target) == slug) > 1;
        return $"{service}_{slug}{(isAmbiguous ? MountContext.Suffix(target) : "")}";
    }
}
