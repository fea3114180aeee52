using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Shared.ProjectFiles.AnonymousVolumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>
/// Gives each replica a named volume for an anonymous one, so that an upgrade hands it on, and it moves like any other. That holds for
/// the volumes that the image declares too. A running task's anonymous volume may have data, so it gets its name with the next image.
/// </summary>
internal static class AnonymousVolumePlan
{
    /// <summary>The image could not be read, and any volume that it declares would be a new one that is kept.</summary>
    internal static bool IsLeftToNodes(ServiceSpec service, MountContext context)
    {
        var image = service.TaskTemplate.ContainerSpec!.Image;
        var isUnread = FindDeclared(image, context) is null && context.FindDeployed(service)?.HasVolumesOf(image) != true;
        return isUnread && !HasPassingTasks(service);
    }

    /// <summary>The service's running tasks may have data in an anonymous volume, which their replacement would lose.</summary>
    internal static bool MayHaveUnnamedData(ServiceSpec service, MountContext context)
    {
        var image = service.TaskTemplate.ContainerSpec!.Image;
        if (context.FindDeployed(service) is not { } deployed || !deployed.HasVolumesOf(image))
            return false;
        return deployed.Mounts.Any(IsAnonymous) || FindDeclared(image, context) is not { } declared
            || ListImplied(deployed.Mounts, declared).Count > 0;
    }

    internal static PlannedServices Plan(List<ServiceSpec> services, MountContext context)
    {
        var messages = new MountMessages();
        return new(services.ConvertAll(service => NameVolumes(service, context, messages)), messages);
    }

    private static ServiceSpec NameVolumes(ServiceSpec service, MountContext context, MountMessages messages)
    {
        var mounts = MountEdits.MountsOf(service).ToList();
        var deployed = context.FindDeployed(service);
        var named = (deployed?.Mounts ?? []).Where(PathMounts.IsAnonymous).ToList();
        var image = service.TaskTemplate.ContainerSpec!.Image;
        var implied = ListImplied(mounts, FindDeclared(image, context) ?? named.Select(mount => mount.Target));
        var planned = mounts.ConvertAll(mount => IsAnonymous(mount) ? Name(mount) ?? mount : mount);
        return MountEdits.WithMounts(service, planned.Concat(implied.Select(Name).OfType<Mount>()));

        Mount? Name(Mount mount)
        {
            var written = context.FindPath(service, mount);
            var known = named.Find(old => old.Target == mount.Target);
            if (written.IsLocal)
                return null;
            var isKept = known is not null || written is { AsksForVolume: true } or { IsShared: true };
            var isAdded = mounts.Contains(mount) && deployed?.Mounts.Any(old => Clean(old.Target) == Clean(mount.Target)) == false;
            var hasSameImage = deployed?.HasVolumesOf(image) == true;
            if (!isKept && HasPassingTasks(service))
            {
                if (!service.Mode.IsJob && !hasSameImage)
                {
                    messages.Lines.Add($"Each task of {service.Name} starts with an empty anonymous volume at {mount.Target}, because its "
                        + "tasks come and go; a mount there with \"x-orch: {data: follow}\" keeps it");
                }

                return null;
            }

            // Only the same image shows which volumes the running tasks have.
            var isInUse = known is null && !isAdded && deployed is not null && IsAnonymousIn(deployed, mount.Target)
                && (hasSameImage || mounts.Contains(mount));
            var rescue = $"To keep its files, copy them out first: orch cp {service.Name}.1:{mount.Target} .";
            if (isInUse && hasSameImage && !isKept)
            {
                messages.Lines.Add($"Each new task of {service.Name} starts with an empty anonymous volume at {mount.Target}, until the next "
                    + $"image gets a named one. {rescue}");
                return null;
            }

            if (isInUse)
                messages.Warnings.Add($"the new volume at {mount.Target} of {service.Name} does not get the files of its anonymous one");

            var slot = service.Mode.IsGlobal ? "" : "_{{.Task.Slot}}";
            var volume = known?.Source ?? (NewName(service.Name, mount.Target, mounts.Concat(implied)) + slot);
            if (known is null)
                messages.Lines.Add($"The anonymous volume at {mount.Target} of {service.Name} is the volume {VolumeMounts.Render(volume, new(""), "", 1)}");
            var own = context.Volume(volume, mount.Target, [(PathMounts.AnonymousLabel, "true"), .. MountContext.Labels(written)]);
            var options = (mount.VolumeOptions ?? new()) with { Labels = own.VolumeOptions!.Labels };
            return mount with { Source = volume, VolumeOptions = options };
        }
    }

    private static bool IsAnonymous(Mount mount) => mount is { Type: "volume", Source: null or "" };

    private static IReadOnlyList<string>? FindDeclared(string image, MountContext context) =>
        context.Paths.Images.FirstOrDefault(known => known.Image == image)?.Targets;

    private static bool HasPassingTasks(ServiceSpec service) => service.Mode.IsJob || MountContext.IsAutoscaled(service);

    /// <summary>A target that the service does not mount is a volume of its image.</summary>
    private static bool IsAnonymousIn(ServiceMounts deployed, string target) =>
        deployed.Mounts.FirstOrDefault(old => Clean(old.Target) == Clean(target)) is not { } mounted || IsAnonymous(mounted);
}
