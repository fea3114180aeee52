using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Api;

/// <summary>Lists a stack's records for people. The locations on a client's machine, digests and images stay out.</summary>
/// <param name="show">Returns null for a volume that the caller may not see.</param>
internal sealed class MountListPlan(ClusterState state, string stack, Func<OwnedVolume, VolumeOverview?> show)
{
    private readonly List<OwnedVolume> groups =
        [.. PlacementGroup.List(StoredMounts.ListVolumes(state, stack)).Select(group => state.Volumes[group.Name])];

    /// <summary>Every placement group has an item, because no other list has its name.</summary>
    internal List<MountOverview> List()
    {
        var sources = StoredMounts.Read(state, stack).SelectMany(Describe).OrderBy(item => item.Source, StringComparer.Ordinal).ToList();
        return [.. sources, .. groups.Where(volume => !sources.Exists(item => item.Volume == volume.Name)).Select(DescribeGroup)];
    }

    private IEnumerable<MountOverview> Describe(MountRecord record)
    {
        var users = record.Users.Where(user => state.ServiceIndex.Named(user.Service) is { PendingDelete: false });
        var item = new MountOverview(record.Kind.ToWireName(), record.Source)
        {
            Volume = record.Volume, IsWritten = record.IsWritten, Users = [.. users.Select(user => user with { Files = null })],
            HeldBack = record.HeldBack?.Select(path => path with { Digest = null }).ToList(),
        };
        if (record is { Kind: MountKind.NodePath, NodePath: { } path } && FindPinned(path, item.Users) is { } pin)
            return [item with { Volume = pin.Name, Owned = show(pin), IsWritten = pin.NodePath == path ? pin.Status.IsWritten : null }];
        return StoredMounts.VolumesOf(state, record).Select(volume => WithVolume(item, volume)).DefaultIfEmpty(item);
    }

    private MountOverview WithVolume(MountOverview item, OwnedVolume volume)
    {
        var owned = show(volume);
        return item with
        {
            Source = item.Source == item.Volume ? volume.Name : item.Source, Volume = volume.Name, Owned = owned,
            SizeBytes = owned?.Volume.Status.SizeBytes, IsWritten = owned?.Volume.Status.IsWritten,
        };
    }

    /// <summary>A pinned group names one path, and stands for the other paths of its members too.</summary>
    private OwnedVolume? FindPinned(string path, IReadOnlyList<MountUser> users)
    {
        if (NodePaths.IsOfSystem(path))
            return null;
        var members = users.Select(user => state.ServiceIndex.Named(user.Service)!)
            .Where(service => !NodePaths.ListLocal(service.Spec.Labels).Contains(path)).Select(service => service.Id).ToHashSet();
        return groups.Find(volume => volume.NodePath is not null && volume.Users.Any(user => members.Contains(user.ServiceId)))
            ?? groups.Find(volume => volume.NodePath == path && users.Count == 0);
    }

    private MountOverview DescribeGroup(OwnedVolume volume)
    {
        var services = volume.Users.Select(user => state.Services.GetValueOrDefault(user.ServiceId)?.Spec.Name).OfType<string>();
        MountOverview item = volume.NodePath is { } path
            ? new(MountKind.NodePath.ToWireName(), path) { IsWritten = volume.Status.IsWritten }
            : new(PathMounts.GroupPlacement, volume.Name) { IsWritten = false, SizeBytes = 0 };
        return item with
        {
            Volume = volume.Name, Owned = show(volume),
            Users = [.. services.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Select(name => new MountUser(name, ""))],
        };
    }
}
