using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses a volume's key <c>x-cluster-spec</c>, which has the keys that docker's client reads.</summary>
internal static class ClusterSpecParser
{
    internal const string Key = "x-cluster-spec";

    internal static ClusterVolumeSpec Read(MapReader map) => Closed(map, new ClusterVolumeSpec
    {
        Group = map.TextOrNumber("group") ?? "",
        AccessMode = map.Map("access_mode") is { } access ? AccessMode(access) : null,
        AccessibilityRequirements = map.Map("accessibility_requirements") is { } topologies
            ? Closed(topologies, new AccessibilityRequirements
            {
                Requisite = Each(topologies, "requisite", Topology), Preferred = Each(topologies, "preferred", Topology),
            })
            : null,
        CapacityRange = map.Map("capacity_range") is { } range
            ? Closed(range, new VolumeCapacityRange
            {
                RequiredBytes = range.Bytes("required_bytes") ?? 0, LimitBytes = range.Bytes("limit_bytes") ?? 0,
            })
            : null,
        Secrets = Each(map, "secrets", one => new ClusterVolumeSecret { Key = one.Text("key") ?? "", Secret = one.Text("secret") ?? "" }),
        Availability = ClusterVolumeWords.Availability(map.OneOf("availability", ClusterVolumeWords.Availabilities)),
    });

    private static VolumeAccessMode AccessMode(MapReader map)
    {
        map.Map("block_volume")?.Close();
        return Closed(map, new VolumeAccessMode
        {
            Scope = ClusterVolumeWords.Scope(map.OneOf("scope", ClusterVolumeWords.Scopes)),
            Sharing = ClusterVolumeWords.Sharing(map.OneOf("sharing", ClusterVolumeWords.Sharings)),
            MountVolume = map.Map("mount_volume") is { } mount
                ? Closed(mount, new FileSystemAccess { FsType = mount.Text("fs_type") ?? "", MountFlags = mount.Texts("mount_flags") })
                : null,
            BlockVolume = map.LocationOf("block_volume") is null ? null : new(),
        });
    }

    private static VolumeTopology Topology(MapReader map) => new() { Segments = map.Labels("segments") };

    private static List<T> Each<T>(MapReader map, string key, Func<MapReader, T> read)
    {
        var values = new List<T>();
        foreach (var item in map.Items(key))
        {
            if (item is MappingNode mapping && map.Nested(mapping, key) is var inner)
                values.Add(Closed(inner, read(inner)));
            else
                map.Wrong(item, key, "a list of mappings");
        }

        return values;
    }

    /// <summary>Returns the value that was read from the mapping, and reports the keys that are left.</summary>
    private static T Closed<T>(MapReader map, T value)
    {
        map.Close();
        return value;
    }
}
