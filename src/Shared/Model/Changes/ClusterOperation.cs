using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Changes;

/// <summary>Work that is under way, as an item of <c>GET /orch/operations</c>.</summary>
/// <param name="Subject">The name of the stack, service, volume or node; empty for an upgrade.</param>
public sealed record ClusterOperation(OperationKind Kind, string Subject)
{
    public string? Stack { get; init; }

    /// <summary>The client that has begun it, if the cluster records that.</summary>
    public string? By { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>
    /// The time by which it has to make progress. Null while it waits for an operator, or for programs that only have to run.
    /// </summary>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>The deadline has passed, so no command waits for it any more.</summary>
    public bool IsStalled { get; init; }

    /// <summary>It waits for <c>service promote</c> or <c>service resume</c>.</summary>
    public bool AwaitsOperator { get; init; }

    /// <summary>Null if nothing is under way for the volume. A restore that has failed has ended.</summary>
    public static OperationKind? KindFor(OwnedVolume volume)
    {
        if (volume.Move is not null)
            return OperationKind.Move;
        if (volume.Restore is { Error: null })
            return OperationKind.Restore;
        return (volume.Reset?.Origin ?? (volume.IsActive ? null : volume.Origin))?.Kind switch
        {
            null or VolumeOriginKind.Existing => null,
            VolumeOriginKind.Move => OperationKind.Move,
            VolumeOriginKind.Restore => OperationKind.Restore,
            _ => OperationKind.Promotion,
        };
    }
}

[JsonNames]
public enum OperationKind
{
    /// <summary>A deploy or a rollback of a stack.</summary>
    [JsonStringEnumMemberName("deploy")] Deploy,
    [JsonStringEnumMemberName("update")] Update,
    [JsonStringEnumMemberName("move")] Move,
    [JsonStringEnumMemberName("restore")] Restore,

    /// <summary>A volume goes on from another copy, or from none.</summary>
    [JsonStringEnumMemberName("promotion")] Promotion,
    [JsonStringEnumMemberName("shutdown")] Shutdown,
    [JsonStringEnumMemberName("upgrade")] Upgrade,
}
