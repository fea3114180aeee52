using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model;

/// <summary>An item of <c>GET /orch/stacks/{name}/sources</c>. A source with a volume for each slot has an item for each.</summary>
/// <param name="Kind">The name of a <see cref="MountKind"/>, or <c>group</c> for services that only have to run on one node.</param>
public sealed record MountOverview(string Kind, string Source)
{
    /// <summary>The name that the commands for volumes take.</summary>
    public string? Volume { get; init; }

    /// <summary>Null if no node holds the source, or the caller may not see its volume.</summary>
    public VolumeOverview? Owned { get; init; }

    /// <summary>Null: no node reports it.</summary>
    public long? SizeBytes { get; init; }

    /// <inheritdoc cref="MountRecord.IsWritten"/>
    public bool? IsWritten { get; init; }

    /// <inheritdoc cref="MountRecord.HeldBack"/>
    public IReadOnlyList<HeldPath>? HeldBack { get; init; }

    /// <summary>The present services that mount it. Those of a group have an empty target.</summary>
    public IReadOnlyList<MountUser> Users { get; init => field = value ?? []; } = [];
}
