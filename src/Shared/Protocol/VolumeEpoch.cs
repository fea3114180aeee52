using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Protocol;

/// <summary>The newest epoch of a volume that a node knows. After a restore of the swarm it may be later than the leader's.</summary>
public sealed record VolumeEpoch
{
    public required string Name { get; init; }
    public required string Id { get; init; }
    public required ulong Epoch { get; init; }
    public required NodeId Primary { get; init; }
    public required VolumeOrigin Origin { get; init; }
    public ulong LastMove { get; init; }
    public IReadOnlyList<NodeId> Standbys { get; init => field = value ?? []; } = [];

    /// <summary>See <see cref="VolumeReport.StoppedNodes"/>. The leader has to know them before it counts on the node's copy.</summary>
    public IReadOnlyList<NodeId> StoppedNodes { get; init => field = value ?? []; } = [];

    public static VolumeEpoch From(OwnedVolume record) => new()
    {
        Name = record.Name, Id = record.Id, Epoch = record.Epoch, Primary = record.Primary, Origin = record.Origin,
        LastMove = record.LastMove, Standbys = record.Standbys,
    };
}
