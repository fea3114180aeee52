namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>
/// The cluster capabilities: what the nodes of <see cref="OldestRelease"/> lack, and a rolling upgrade must take into account. Code asks
/// for a capability by its name, and compares no versions or rules numbers itself.
/// </summary>
public static class ClusterCapabilities
{
    private static readonly Version Release16 = new(0, 16, 0);
    private static readonly List<ClusterCapability> Entries = [];

    public static IReadOnlyList<ClusterCapability> All => Entries;

    /// <summary>A deploy runs a completed service again only if its file says so, whichever release has created the stack.</summary>
    public static ClusterCapability SeedsRunOnce { get; } = Add(new("a seed that runs once", Release16, CapabilityScope.Managers));

    /// <summary>A stack records its answers, and which variables and services its last deploy had.</summary>
    public static ClusterCapability Questions { get; } = Add(new("a stack's answers", Release16, CapabilityScope.Managers)
    {
        StoredProperties =
        [
            "Inputs.Answers", "Inputs.BacksUpAll", "Inputs.Dialect", "Inputs.HasAnswers", "Inputs.LocalFields", "Inputs.Services",
            "Inputs.FormerValues", "Inputs.Supplied", "Spec.Removed", "StoredDeploy.StatesPause",
        ],
    });

    /// <summary>A rollback gives a completed service its earlier spec, and does not run it.</summary>
    public static ClusterCapability HeldRollbacks { get; } = Add(new("a rollback that runs no seed", Release16, CapabilityScope.Managers));

    /// <summary>A deploy or a rollback gives the stack's networks the dialect of its services.</summary>
    public static ClusterCapability NetworkDialects { get; } = Add(new("a network's new dialect", Release16, CapabilityScope.Managers));

    /// <summary>Under an older manager, a paused task only counts as not ready.</summary>
    public static ClusterCapability PausedTasks { get; } = Add(new("a paused task", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Updates[].Status.IsPaused", "Task.Status.IsPaused"],
    });

    /// <summary>Under an older manager, every exit with 0 completes a service without a restart policy.</summary>
    public static ClusterCapability RecycledTasks { get; } = Add(new("a worker that restarts", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Updates[].Status.IsRecycled", "Task.Status.IsRecycled"],
    });

    /// <summary>An older manager ignores the member, and writes its own snapshots without it.</summary>
    public static ClusterCapability SnapshotReleases { get; } = Add(new("a snapshot that names its release", Release16, CapabilityScope.Node)
    {
        StoredProperties = ["Header.Release"],
    });

    /// <summary>A restore and a takeover leave one manager, and no older one can join it.</summary>
    public static ClusterCapability Recoveries { get; } = Add(new("a restored cluster's pause", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["(kind=swarm-resume)", "Swarm.IsPaused", "Swarm.Predecessors"],
    });

    /// <summary>An older leader keeps the holder in its memory.</summary>
    public static ClusterCapability RepositoryCreators { get; } = Add(new("a repository's creator", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["(kind=repository-creator-set)", "Swarm.RepositoryCreator"],
    });

    public static ClusterCapability CancelledRestores { get; } = Add(new("cancelling a restore", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["(kind=volume-restore-cancel)"],
    });

    /// <summary>The members that say who may connect. An older manager would drop them.</summary>
    public static ClusterCapability StoredAccess { get; } = Add(new("who may connect", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Orch.Allow", "Ports[].Allow", "Port.Allow", "HostPorts[].Allow", "Description.HostAddresses"],
    });

    /// <summary>An older node would admit every client.</summary>
    public static ClusterCapability AccessRules { get; } = Add(new("\"allow\"", Release16, CapabilityScope.AllNodes));

    /// <summary>A download's progress, a former primary's late writes, and the growth of a shared folder beyond a limit.</summary>
    public static ClusterCapability VolumeObservations { get; } = Add(new("a volume's observations", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Report.Download", "Status.Download", "Report.LateWrites", "Origin.LateWrites", "Status.OvergrownAt"],
    });

    /// <summary>Under an older manager, the audit trail has no stacks or commands, and calls most changes "update".</summary>
    public static ClusterCapability AuditWords { get; } = Add(new("the audit trail's commands", Release16, CapabilityScope.Managers)
    {
        StoredProperties =
        [
            "Audit.Command", "Audit.Detail", "Audit.Stack", "Calls[].Command", "Calls[].Detail", "Calls[].Stack",
            "(kind=one-off-permit).Text",
        ],
    });

    /// <summary>All nodes in one election have to use the same version.</summary>
    public static ClusterCapability Vrrp2 { get; } = Add(new("version 2 of VRRP", Release16, CapabilityScope.AllNodes));

    /// <summary>Under an older manager, a deploy does not know where the nodes close published ports.</summary>
    public static ClusterCapability ClosedPorts { get; } = Add(new("a node's closed ports", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Description.DeniedPorts", "Description.PublishAddress"],
    });

    public static ClusterCapability VrrpNeeds { get; } = Add(new("a node's need for VRRP 2", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Description.NeedsVrrp2"],
    });

    /// <summary>A node that cannot serve a shared folder, and a server that does not run yet.</summary>
    public static ClusterCapability FolderServers { get; } = Add(new("shared folders' servers", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Description.LacksGlusterServer", "Status.IsServerStarting", "Status.ServerError"],
    });

    /// <summary>An older manager cannot read such a route, and an older proxy does not serve it.</summary>
    public static ClusterCapability TcpRoutes { get; } = Add(new("a TCP route", Release16, CapabilityScope.AllNodes)
    {
        StoredProperties = ["Routes[].Published", "Routes[].Protocol=tcp", "ForwardAuth.Protocol=tcp"],
    });

    /// <summary>An older manager would start a preemptor beside its victims.</summary>
    public static ClusterCapability Preemption { get; } = Add(new("\"priority\"", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["Orch.Priority", "Task.Preempts", "Tasks[].Preempts", "Task.PreemptedBy", "Tasks[].PreemptedBy"],
    });

    /// <summary>An older manager knows no sessions, and would drop the settings.</summary>
    public static ClusterCapability SingleSignOn { get; } = Add(new("single sign-on", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["(kind=session-begin)", "(kind=session-end)", "Spec.Oidc", "Spec.OidcGroup", "Login.Sessions"],
    });

    /// <summary>A deploy has its variables and the stamp of the stack whose plan its user saw, and a watch can be replaced.</summary>
    public static ClusterCapability ConfirmedChanges { get; } = Add(new("a change from a form", Release16, CapabilityScope.Managers)
    {
        StoredProperties =
        [
            "(kind=watch-put)", "Spec.Variables", "Expected", "Problems[].Stamp", "Plan.Stamp", "Plan.Digest", "FormerTexts",
            "Text.DeployId",
        ],
    });

    /// <summary>An older leader would stop the task of a node that is only down, as soon as its stand-in serves.</summary>
    public static ClusterCapability StandIns { get; } = Add(new("a stand-in", Release16, CapabilityScope.Managers)
    {
        StoredProperties = ["IsStandIn", "LastSilentSince"],
    });

    private static ClusterCapability Add(ClusterCapability capability)
    {
        Entries.Add(capability);
        return capability;
    }
}
