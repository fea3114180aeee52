using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The shorter lease that <c>failover.after</c> needs. A failover counts on it when all longer leases have ended.</summary>
public sealed record ShortLease
{
    [JsonAs(typeof(NanosecondsContract))] public required TimeSpan Length { get; init; }

    /// <summary>The primary of another epoch may hold a longer lease from the time before it.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>The time at which the leader has seen that no manager grants this primary a longer lease any more.</summary>
    public DateTimeOffset? NoticedAt { get; init; }

    /// <summary>All longer leases have ended.</summary>
    public bool IsInForce { get; init; }
}
