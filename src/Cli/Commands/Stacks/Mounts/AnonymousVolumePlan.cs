using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Settings;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>
/// Gives each replica a named volume for an anonymous one, so that an upgrade hands it on, and it moves like any other. That holds for
/// the volumes that the image declares too. A deployed service keeps getting a new one with each task, which it may rely on.
/// </summary>
internal static class AnonymousVolumePlan
{
    /// <summary>Whether the deployed service has this image, so that its volumes are known already.</summary>
    internal static bool HasSameImage(ServiceSpec service, ServiceMounts? deployed)
    {
        var image = service.TaskTemplate.ContainerSpec!.Image;
        return deployed is not null && (deployed.Image == image || deployed.Image.StartsWith(image + "@", StringComparison.Ordinal));
    }

    /// <param name="declared">The volumes of each image that could be read.</param>
    internal static ServiceSpec Plan(ServiceSpec service, IReadOnlyDictionary<string, IReadOnlyList<string>> declared, MountContext context)
    {
        var mounts = MountContext.MountsOf(service).ToList();
        var deployed = context.FindDeployed(service);
        var named = (deployed?.Mounts ?? []).Where(PathMounts.IsAnonymous).ToList();
        var ofImage = declared.GetValueOrDefault(service.TaskTemplate.ContainerSpec!.Image) ?? [.. named.Select(mount => mount.Target)];
        var implied = ofImage.Select(Clean).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Where(target => target is ['/', _, ..] && !mounts.Exists(mount => Clean(mount.Target) == target))
            .Select(target => new Mount { Type = "volume", Target = target }).ToList();
        var planned = mounts.ConvertAll(mount => IsAnonymous(mount) ? Name(mount) ?? mount : mount);
        return MountContext.WithMounts(service, planned.Concat(implied.Select(Name).OfType<Mount>()));

        Mount? Name(Mount mount)
        {
            var written = context.FindPath(service, mount);
            var known = named.Find(old => old.Target == mount.Target);
            if (written.IsLocal)
                return null;
            var reason = known is not null || written.AsksForVolume ? null : FindReason(service, mount.Target, declared, context);
            if (reason is not null)
            {
                if (!service.Mode.IsJob && !HasSameImage(service, deployed))
                {
                    context.Lines.Add($"Each task of {service.Name} starts with an empty anonymous volume at {mount.Target}, {reason}; "
                        + "a mount there with \"x-orch: {data: follow}\" keeps it");
                }

                return null;
            }

            var volume = known?.Source ?? NewName(service, mount.Target, [.. mounts.Concat(implied).Select(other => other.Target)]);
            if (known is null)
                context.Lines.Add($"The anonymous volume at {mount.Target} of {service.Name} is the volume {volume}");
            var own = context.Volume(volume, mount.Target, [(PathMounts.AnonymousLabel, "true"), .. context.Labels(written.Settings)]);
            var options = (mount.VolumeOptions ?? new()) with { Labels = own.VolumeOptions!.Labels };
            return mount with { Source = volume, VolumeOptions = options };
        }
    }

    private static bool IsAnonymous(Mount mount) => mount is { Type: "volume", Source: null or "" };

    private static string Clean(string target) => target.TrimEnd('/');

    /// <summary>The reason why the volume stays anonymous; null if it does not.</summary>
    private static string? FindReason(
        ServiceSpec service, string target, IReadOnlyDictionary<string, IReadOnlyList<string>> declared, MountContext context)
    {
        // A dialect that the deploy has chosen may be wrong, and must not cost data.
        if (context.File.Dialect is { IsStated: true } stated && stated.Value == Dialect.Swarm)
            return "as in Swarm";
        if (service.Mode.IsJob || MountContext.IsAutoscaled(service))
            return "because its tasks come and go";
        if (service.UpdateConfig?.Order == "start-first" || CanaryOptions.Effective(service) is not null)
            return "because an update runs two tasks of a replica at once";
        if (context.FindDeployed(service) is not { } deployed)
            return null;
        var hadIt = deployed.Mounts.FirstOrDefault(old => Clean(old.Target) == Clean(target)) is { } mounted
            ? IsAnonymous(mounted)
            : declared.GetValueOrDefault(deployed.Image)?.Select(Clean).Contains(Clean(target)) != false;
        return hadIt ? "as it has done so far" : null;
    }

    private static string NewName(ServiceSpec service, string target, List<string> targets)
    {
        var slug = MountContext.Slug(target);
        var suffix = targets.Count(other => MountContext.Slug(other) == slug) > 1 ? MountContext.Suffix(target) : "";
        return $"{service.Name}_{slug}{suffix}{(service.Mode.IsGlobal ? "" : "_{{.Task.Slot}}")}";
    }
}
