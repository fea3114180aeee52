using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Roles;

/// <summary>The next step of a node's promotion or demotion.</summary>
internal enum RoleStep
{
    None,
    Promote,
    StartManager,
    Demote,
    RenewCertificate,
}

/// <summary>The progress of a node's change of role. A crash can leave any combination.</summary>
internal readonly record struct RoleChangeState
{
    /// <summary>The role in the node's identity.</summary>
    public required NodeRole Identity { get; init; }

    /// <summary>The role in the node's certificate.</summary>
    public required NodeRole Certificate { get; init; }

    public required bool ManagerRuns { get; init; }

    /// <summary>Whether the manager's journal waits for the unlock key.</summary>
    public required bool Locked { get; init; }

    /// <summary>Whether the manager's journal is damaged.</summary>
    public bool Damaged { get; init; }

    /// <summary>Whether the manager waits for its journal's server.</summary>
    public bool Suspended { get; init; }

    public required bool HasJournal { get; init; }
}

/// <summary>Decides the next step of a node's promotion or demotion.</summary>
internal static class RoleStepPlan
{
    /// <param name="wanted">The role that the cluster gives the node; null if this node has not received it yet.</param>
    internal static RoleStep Next(NodeRole? wanted, RoleChangeState now) => wanted switch
    {
        NodeRole.Manager when now.Identity == NodeRole.Worker => RoleStep.Promote,
        NodeRole.Manager when now is { ManagerRuns: false, Locked: false, Damaged: false } => RoleStep.StartManager,
        // the only manager of a cluster receives no role while it is suspended
        not NodeRole.Worker when now.Suspended => RoleStep.StartManager,
        NodeRole.Worker when now.Identity == NodeRole.Manager || now.ManagerRuns || now.HasJournal => RoleStep.Demote,
        NodeRole.Worker when now.Certificate == NodeRole.Manager => RoleStep.RenewCertificate,
        _ => RoleStep.None,
    };
}
