using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.SharedFolders;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>Gives the stack's settings to each of its volumes that has none, and refuses a backup that would leave data out.</summary>
internal static class VolumeDefaultsPlan
{
    private const string LocalAdvice = "If it needs no backup, give it \"x-orch: {data: local}\"";

    internal static PlannedServices Plan(List<ServiceSpec> services, MountContext context)
    {
        var (defaults, messages) = (context.Paths.VolumeDefaults, new MountMessages());
        if (defaults.Count == 0)
            return new(services, messages);
        var pinned = ServiceGroups.Connect(services, ServiceGroups.VolumesOf)
            .Where(group => group.Exists(service => PlacementGroup.FindPinned(service.TaskTemplate) is not null))
            .SelectMany(group => group).Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        var own = services.SelectMany(MountEdits.MountsOf).Where(HasOwnSettings).Select(mount => mount.Source).ToHashSet();
        var unset = services.SelectMany(MountEdits.MountsOf).InContainer().Where(mount => !own.Contains(mount.Source)).ToHashSet();
        var gaps = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var unsaved = new HashSet<string>(StringComparer.Ordinal);
        var planned = services.ConvertAll(service => MountEdits.WithMounts(service, MountEdits.MountsOf(service).Select(mount =>
            unset.Contains(mount) ? Apply(service, mount) : mount)));
        var policy = VolumeLabels.Parse(defaults);
        foreach (var (subject, reason) in policy is { Copies: > 0 } or { Backup: not null } ? gaps : [])
        {
            if (policy.Backup is not null && unsaved.Contains(subject))
                messages.Problems.Add($"the backup of x-orch.volumes would leave out {subject}: {reason}. {LocalAdvice}");
            else
                messages.Warnings.Add($"x-orch.volumes does not cover {subject}: {reason}");
        }

        return new(planned, messages);

        void LeaveOut(string subject, string reason)
        {
            gaps[subject] = reason;
            unsaved.Add(subject);
        }

        Mount Apply(ServiceSpec service, Mount mount)
        {
            if (context.FindPath(service, mount).IsLocal || NodePaths.ListLocal(service.Labels).Contains(mount.Source))
                return mount;
            if (NodePaths.WritesData(mount))
                LeaveOut($"the path {mount.Source}", "it belongs to a node; \"x-orch: {data: follow}\" on its mount makes it a volume");
            if (mount.Type != "volume")
                return mount;
            var subject = mount.Source is null ? $"the anonymous volume at {mount.Target} of {service.Name}" : $"volume {mount.Source}";
            if (FindBlocker(service, mount, context) is { } blocker)
            {
                if (!mount.ReadOnly)
                    LeaveOut(subject, blocker);
                return mount;
            }

            var labels = new SortedDictionary<string, string>(VolumeMounts.Labels(mount).ToDictionary(), StringComparer.Ordinal);
            var isPinned = pinned.Contains(service.Name) && !mount.IsSharedFolder;
            foreach (var (name, value) in defaults.Where(label => !isPinned || !IsOfCopies(label.Key)))
                labels.TryAdd(name, value);
            if (isPinned && VolumeLabels.Parse(defaults).Copies > 0)
                gaps[$"{subject} with standby copies"] = "its users stay with a path of their node";
            return mount with { VolumeOptions = mount.VolumeOptions! with { Labels = labels } };
        }
    }

    private static bool IsOfCopies(string label) => label is VolumeLabels.Copies || VolumeLabels.NeedsCopies(label);

    /// <summary>A path says <c>data: follow</c> or <c>shared</c> to become a volume, which is no reason to leave it unprotected.</summary>
    private static bool HasOwnSettings(Mount mount) => mount.Source is not null
        && VolumeMounts.Settings(mount).Any(label => label is not { Key: VolumeLabels.Data, Value: "follow" or SharedFolderMounts.Mode });

    private static string? FindBlocker(ServiceSpec service, Mount mount, MountContext context)
    {
        if (VolumeMounts.FindBlocker(mount, service) is { } blocker)
            return blocker;
        if (PathMounts.Label(mount, StackSpec.NamespaceLabel) != context.Stack)
            return "it is external, so give it an x-orch of its own";
        if (mount.IsSharedFolder)
            return null;
        if (MountContext.IsAutoscaled(service) && mount.ReadOnly)
            return $"the autoscaled service {service.Name} has one on each node";
        return context.FindDeployed(service) is { IsSpread: true } && !VolumeMounts.IsPerSlot(mount)
            ? $"the replicas of {service.Name} have one on each node already"
            : null;
    }
}
