using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>
/// Brings a stack's records in line with its services and volumes. So a stack of release 0.13.0 gets its first records, and they follow
/// a rollback and a <c>service update</c>.
/// </summary>
public static class MountRecords
{
    /// <summary>Slots are numbered from 1, but a scaling can leave some without a volume.</summary>
    private const int MaxSlotGap = 16;

    /// <summary>The mounted sources come first, and the others in the order in which they were last mounted.</summary>
    /// <param name="volumes">See <see cref="StackMounts.Volumes"/>.</param>
    public static List<MountRecord> Merge(
        IReadOnlyList<MountRecord> stored, IReadOnlyList<ServiceMounts> services, IReadOnlyList<Mount> volumes)
    {
        var present = services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        var names = volumes.Select(volume => volume.Source!).ToHashSet(StringComparer.Ordinal);
        var former = stored.Select(record => record with { Users = [.. record.Users.Where(user => !present.Contains(user.Service))] })
            .ToList();
        var formerByKey = former.ToLookup(record => record.Key, StringComparer.Ordinal);
        var storedByVolume = stored.ToLookup(record => record.Volume, StringComparer.Ordinal);
        var mounted = services.SelectMany(service => service.Mounts.InContainer(), (service, mount) => From(service.Name, mount))
            .OfType<MountRecord>().Select(record => WithFormerWriter(record, storedByVolume[record.Volume]))
            .GroupBy(record => record.Key, StringComparer.Ordinal).OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => Join([.. same], formerByKey[same.Key].FirstOrDefault())).ToList();
        var mountedKeys = mounted.Select(record => record.Key).ToHashSet(StringComparer.Ordinal);
        var mountedVolumes = mounted.Select(record => record.Volume).OfType<string>().ToHashSet(StringComparer.Ordinal);
        var kept = former.Where(MayHaveData).Where(record => !IsMounted(record)).Select(record => record with { HeldBack = null });
        List<MountRecord> records = [.. mounted, .. kept.DistinctBy(record => record.Key, StringComparer.Ordinal)];
        var unlisted = volumes.InContainer()
            .ExceptBy(records.SelectMany(record => ListVolumes(record, names.Contains)), volume => volume.Source!);
        return [.. records, .. unlisted.Select(volume => From("", volume)).OfType<MountRecord>().Select(one => one with { Users = [] })];

        bool IsMounted(MountRecord record) =>
            mountedKeys.Contains(record.Key) || (record.Volume is { } volume && mountedVolumes.Contains(volume));

        bool MayHaveData(MountRecord record) => record.Kind == MountKind.NodePath
            ? record.Users.Any(user => !user.ReadOnly) && PlacementGroup.List(volumes).Any()
            : ListVolumes(record, names.Contains).Any();
    }

    /// <summary>The existing volumes that the record stands for: several, if its name has the slot in it.</summary>
    public static IEnumerable<string> ListVolumes(MountRecord record, Func<string, bool> exists)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        foreach (var service in record.Volume is null ? [] : record.Users.Select(user => user.Service).DefaultIfEmpty(""))
        {
            for (var (slot, last) = (1, 0); slot <= last + MaxSlotGap; slot++)
            {
                if (VolumeMounts.Render(record.Volume!, new(""), service, slot) is not { } name || !found.Add(name))
                    break;
                if (!exists(name))
                    continue;
                last = slot;
                yield return name;
            }
        }
    }

    /// <summary>The record that one mount of a container would have; null if the mount holds neither data nor files.</summary>
    public static MountRecord? From(string service, Mount mount)
    {
        if (mount.Source is not [_, ..] source)
            return null;
        var user = new MountUser(service, mount.Target.TrimEnd('/'))
        {
            Subpath = mount.VolumeOptions?.Subpath ?? "", ReadOnly = mount.ReadOnly, Files = PathMounts.ImageOf(mount),
        };
        if (mount.Type == "bind")
            return new(MountKind.NodePath, source) { NodePath = source, Users = [user] };
        if (mount.Type is not ("volume" or PathMounts.FilesType))
            return null;
        var record = new MountRecord(MountKind.Volume, source)
        {
            Volume = source, Files = user.Files, Users = [user],
            NodePath = PathMounts.Label(mount, PathMounts.SourceLabel), Node = PathMounts.Label(mount, PathMounts.NodeLabel),
        };
        if (PathMounts.IsAnonymous(mount))
            return record with { Kind = MountKind.Anonymous, Source = user.Target };
        if (PathMounts.Label(mount, PathMounts.PathLabel) is not { } label)
            return record;
        var path = ProjectPath.Parse(label);
        record = record with { Source = path.Place, FileName = path.IsFile ? mount.VolumeOptions!.Subpath ?? path.FileName : null };
        return mount.Type == "volume" ? record with { Kind = MountKind.Folder } : record with { Kind = MountKind.Files, Volume = null };
    }

    /// <param name="mount">The record of one mount.</param>
    /// <param name="stored">The stored records of its volume.</param>
    private static MountRecord WithFormerWriter(MountRecord mount, IEnumerable<MountRecord> stored)
    {
        if (mount is not { Volume: not null, Users: [{ ReadOnly: true } reader] })
            return mount;
        var wasWriter = stored.SelectMany(record => record.Users)
            .Where(user => user.Service == reader.Service && user.Target == reader.Target).Any(user => user.MayHaveWritten);
        return mount with { Users = [reader with { WasWriter = wasWriter }] };
    }

    /// <summary>No mount says what the file has called a node's path or a named volume, so the stored record does.</summary>
    private static MountRecord Join(List<MountRecord> mounts, MountRecord? stored)
    {
        var record = mounts.Find(one => one.Source == stored?.Source) ?? mounts[0];
        if (stored is { Kind: MountKind.NodePath or MountKind.Volume })
            record = record with { Source = stored.Source };
        var users = mounts.SelectMany(one => one.Users).Concat(stored?.Users ?? []);
        return record with
        {
            Files = (mounts.Find(one => one.Files == stored?.Files) ?? mounts.MinBy(one => one.Users[0].Subpath.Length)!).Files,
            Locations = stored?.Locations ?? [], HeldBack = stored?.HeldBack,
            Users = [.. users.OrderBy(user => user.Service, StringComparer.Ordinal)],
        };
    }
}
