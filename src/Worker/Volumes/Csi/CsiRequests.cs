using Csi.V1;
using Google.Protobuf.Collections;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Mode = Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>Converts between the model's volumes and the messages of CSI.</summary>
internal static class CsiRequests
{
    internal static VolumeCapability Capability(CsiVolume volume)
    {
        var access = volume.Spec.AccessMode ?? new();
        var capability = new VolumeCapability { AccessMode = new() { Mode = ModeOf(access) } };
        if (access.BlockVolume is not null)
            capability.Block = new();
        else
            capability.Mount = new() { FsType = access.MountVolume?.FsType ?? "", MountFlags = { access.MountVolume?.MountFlags ?? [] } };
        return capability;
    }

    internal static bool IsReadOnly(CsiVolume volume) => volume.Spec.AccessMode?.Sharing == VolumeSharing.ReadOnly;

    /// <summary>The pairs in the form that initialises a message's map. JSON can give a pair the value null.</summary>
    internal static Dictionary<string, string> Map(IReadOnlyDictionary<string, string>? pairs) =>
        pairs?.ToDictionary(pair => pair.Key, pair => pair.Value ?? "", StringComparer.Ordinal) ?? new(StringComparer.Ordinal);

    /// <summary>In the order of the keys, so that equal responses have equal JSON.</summary>
    internal static SortedDictionary<string, string> Sorted(MapField<string, string> pairs) => new(pairs, StringComparer.Ordinal);

    internal static Topology ToWire(VolumeTopology topology) => new() { Segments = { Map(topology.Segments) } };

    internal static VolumeTopology FromWire(Topology topology) => new() { Segments = Sorted(topology.Segments) };

    /// <summary>CSI's modes count nodes, not tasks: a volume is published once on a node, and its tasks share that mount.</summary>
    private static Mode ModeOf(VolumeAccessMode access) => (access.Scope, access.Sharing) switch
    {
        (VolumeScope.ManyNodes, VolumeSharing.ReadOnly) => Mode.MultiNodeReaderOnly,
        (VolumeScope.ManyNodes, VolumeSharing.OneWriter) => Mode.MultiNodeSingleWriter,
        (VolumeScope.ManyNodes, VolumeSharing.All) => Mode.MultiNodeMultiWriter,
        (_, VolumeSharing.ReadOnly) => Mode.SingleNodeReaderOnly,
        _ => Mode.SingleNodeWriter,
    };
}
