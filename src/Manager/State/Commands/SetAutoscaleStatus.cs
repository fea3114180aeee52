using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

/// <summary>The leader's decision on the count of an autoscaled service, or on its problem. The samples are not in the entry.</summary>
/// <param name="Reason">Null if the count stays.</param>
internal sealed record SetAutoscaleStatus(ServiceId Id, ulong SpecVersion, ulong Replicas, string? Reason, string? Problem) : LeaderCommand
{
    /// <inheritdoc cref="AutoscaleStatus.BusySlots"/>
    public IReadOnlyList<int>? BusySlots { get; init; }
}
