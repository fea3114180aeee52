using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Decides what a standby or a move's target accepts from another node.</summary>
internal static class ReceivePlan
{
    /// <summary>A longer lease would keep the standby from ever taking over.</summary>
    private static readonly TimeSpan MaxLease = TimeSpan.FromDays(1);

    /// <summary>The reason why the request is refused; null: it is accepted.</summary>
    /// <param name="caller">The node of the caller's certificate.</param>
    internal static string? Refusal(VolumeRole? role, NodeId caller, VolumePeerRequest request) => role switch
    {
        _ when role?.Record.Id != request.Id || role is null => "it has no role in this volume",
        _ when role.Record.Epoch != request.Epoch => $"its record is of epoch {role.Record.Epoch}, not {request.Epoch}",
        _ when role.Record.Primary != caller => $"node {caller} is not the volume's primary",
        { Record.LeaseRevokedAt: not null } when request.Lease > TimeSpan.Zero => "the leader has revoked the primary's lease",
        { IsStandby: true } => request.Lease > MaxLease ? "the lease is too long" : null,
        { IsTarget: true } when request.Lease is null => null,
        _ => "it is not a standby of this volume",
    };

    /// <summary>A standby takes no mix of instants, even if it is also a move's target.</summary>
    internal static bool Admits(VolumeRole? role, NodeId caller, VolumePeerRequest request, CopyMark copy) =>
        Refusal(role, caller, request) is null && copy.VolumeId == request.Id && copy.Epoch == request.Epoch
        && (copy.Kind == CopyKind.Snapshot || (role!.IsTarget && (copy.Kind == CopyKind.Final || !role.IsStandby)));
}
