using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Paths;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>The capabilities of the releases 0.12.0 and 0.13.0.</summary>
public static partial class ClusterCapabilities
{
    private static readonly Version Release12 = new(0, 12, 0), Release13 = new(0, 13, 0);

    /// <summary>The replicas of a service run on one node if they write one volume.</summary>
    public static ClusterCapability SharedVolumes { get; } = Add(new("a volume that several replicas share", Release13, Managers)
    {
        StoredProperties = ["Service.SharesVolumes"],
    });

    /// <summary>The cluster records what a change takes away, and lets a new writer of a volume wait for the former one.</summary>
    public static ClusterCapability ChangePlans { get; } = Add(new("a protected stack", Release13, Managers)
    {
        StoredProperties =
        [
            "Effects", "OwnImages", "IsProtected", "Spec.VariableUses", "Stack.Plan", "Service.ScaledFrom", "Service.FormerWriters",
            "CopiesKeptUntil", "WaitReason", "Problems[].Item", "Audit.Keys", "Calls[].Keys", "StackEnv.Authors", "Ownership.Digests",
        ],
    });

    /// <summary>A stack's versions keep their verdicts, and a rollback respects the present scale and the data.</summary>
    public static ClusterCapability Releases { get; } = Add(new("the verdict of a version", Release13, Managers)
    {
        StoredProperties =
        [
            "Stamp.Verdict", "KeptWriters", "IsUnchanged", "IsTakenOver", "Service.IsPruned", "RestoredVersion", "(kind=deploy-repeat)",
            "(kind=stack-restore).KeepsScale", "(kind=stack-restore).Constraints", "(kind=service-restore).Constraints",
        ],
    });

    /// <summary>A migration runs at every deploy that changes anything, and after its database has gone back in time.</summary>
    public static ClusterCapability MigrationRuns { get; } = Add(new("the timeout of a migration", Release13, Managers)
    {
        IsUsedBy = spec => spec.Orch?.Timeout > TimeSpan.Zero,
        StoredProperties = ["Orch.Timeout", "Migration.StopReason", "Migration.Due", "(kind=migration-stop)", "(kind=migration-repeat)"],
    });

    public static ClusterCapability StoppedStacks { get; } = Add(new("a stopped stack", Release13, Managers)
    {
        StoredProperties = ["Service.IsStopped", "(kind=stack-stopped-set)"],
    });

    /// <summary>An older node would neither mount the files of a version, nor fill a volume with them.</summary>
    public static ClusterCapability StackPaths { get; } = Add(new("a path that travels with its stack", Release13, AllNodes)
    {
        IsUsedBy = spec => spec.TaskTemplate.ContainerSpec?.Mounts.Any(PathMounts.IsMadeByDeploy) ?? false,
    });

    public static ClusterCapability SharedNetworks { get; } = Add(new("a service in the network of another", Release13, AllNodes)
    {
        IsUsedBy = spec => Extension(spec).NetworkOf is not null,
        StoredProperties = ["Orch.NetworkOf"],
    });

    /// <summary>A node announces its shutdown, and its tasks and volumes leave before it does.</summary>
    public static ClusterCapability PlannedStops { get; } = Add(new("a planned stop of a node", Release12, Managers)
    {
        StoredProperties = ["Status.ShutdownAt", "Status.Stop", "Status.LastShutdown", "(kind=node-register).Stop"],
    });

    /// <summary>The volumes of a group are copied in one freeze and one commit, and a failover reports a damaged copy.</summary>
    public static ClusterCapability VolumeGroupCopies { get; } = Add(new("one instant for a task's volumes", Release12, Managers)
    {
        StoredProperties = ["Status.Damage"],
    });

    /// <summary>A copy that is too old takes over only when an operator promotes it.</summary>
    public static ClusterCapability BoundedFailover { get; } = Add(new("the control of a volume's failover", Release12, Managers)
    {
        StoredProperties =
        [
            "(kind=volume-promote)", "(kind=volumes-adopt)", "Origin.IsRequested", "Origin.Copy", "UnfitStandbys", "CoveredSequence",
            "Status.TakenOverAt",
        ],
    });

    /// <summary>The cluster knows which nodes have the images that no registry has.</summary>
    public static ClusterCapability ImageReplicas { get; } = Add(new("a second copy of a built image", Release12, Managers)
    {
        StoredProperties = ["ReplicatedImage", "(kind=images-record)"],
    });

    /// <summary>The versions of stacks and services have the Git commit of their deploy.</summary>
    public static ClusterCapability GitCommits { get; } = Add(new("the commit of a version", Release12, Managers)
    {
        StoredProperties = ["Spec.Commit", "Stamp.Commit"],
    });

    /// <summary>A node keeps the logs of its tasks after their containers.</summary>
    public static ClusterCapability LogArchive { get; } = Add(new("the logs of ended tasks", Release12, OneNode));

    /// <summary>Each task passes the count of its slot's failures on to the next task.</summary>
    public static ClusterCapability FailureStreaks { get; } = Add(new("the count of a slot's failures", Release12, Managers)
    {
        StoredProperties = ["EarlierFailures"],
    });

    /// <summary>Nodes report their volumes without an owner, and a manager removes volumes on any node.</summary>
    public static ClusterCapability VolumeInventory { get; } = Add(new("the removal of another node's volume", Release12, Managers)
    {
        StoredProperties = ["Description.Volumes", "(kind=volume-forget)"],
    });

    /// <summary>One entry removes all objects of a stack, or none.</summary>
    public static ClusterCapability StackRemoval { get; } = Add(new("the removal of a stack in one step", Release12, Managers)
    {
        StoredProperties = ["(kind=stack-remove)"],
    });

    /// <summary>The cluster lets a container that is no task use a service's image and networks. Its node needs the release too.</summary>
    public static ClusterCapability OneOffCommands { get; } = Add(new("a one-off command", Release12, Managers)
    {
        StoredProperties = ["OneOffPermit", "(kind=one-off-permit)"],
    });

    /// <summary>A node connects a manager's client with a port of a task.</summary>
    public static ClusterCapability PortForwards { get; } = Add(new("a forwarded port", Release12, OneNode));

    /// <summary>The cluster keeps variables for the files of stacks.</summary>
    public static ClusterCapability StackVariables { get; } = Add(new("a variable of a stack", Release12, Managers)
    {
        StoredProperties = ["StackEnv", "(kind=stack-env-change)"],
    });

    /// <summary>An older manager would refuse every update of such a service. Older workers run its tasks and resolve its names.</summary>
    public static ClusterCapability DottedNames { get; } = Add(new("a dot in a service's name", Release12, Managers)
    {
        IsUsedBy = spec => spec.Name.Contains('.', StringComparison.Ordinal),
    });

    /// <summary>The cluster keeps a deploy's state, runs its migrations first, and rolls the whole stack back.</summary>
    public static ClusterCapability Deploys { get; } = Add(new("run: before-deploy or on_failure: rollback", Release12, Managers)
    {
        IsUsedBy = spec => spec.Orch is { RunsBeforeDeploy: true },
        StoredProperties =
        [
            "StoredDeploy", "(kind=deploy-advance)", "Orch.RunsBeforeDeploy", "Service.Migration", "Service.TemplateVersion", "DeployID",
            "Spec.OnFailure", "(kind=stack-deploy).HoldsDependents", "(kind=stack-deploy).IsExclusive", "(kind=stack-deploy).Monitor",
            "(kind=stack-deploy).Waited",
        ],
    });

    /// <summary>The leader checks a user's rights and writes the result into the entry. Apply does not run the policy.</summary>
    public static ClusterCapability RightsVerdicts { get; } = Add(new("the leader's check of a user's rights", Release12, Managers)
    {
        StoredProperties = ["Verdict", "Header.PolicyIndex"],
    });

    /// <summary>Tasks' errors and alerts have codes, and the cluster keeps past events, acknowledgements and silences.</summary>
    public static ClusterCapability ProblemCodes { get; } = Add(new("an acknowledgement or a silence", Release12, Managers)
    {
        StoredProperties =
        [
            "Status.Cause", "(kind=tasks-explain).Tasks[].Cause", "ServiceStatus.Verdict", "ProblemRecord", "(kind=problems-edit)",
            "(kind=problems-mark)", "Alert.Code", "Firing[].Code", "Resolved[].Code", "Alert.Command", "Firing[].Command",
            "Resolved[].Command", "Advice", "IsConfidential", "IsEvent",
        ],
    });

    /// <summary>The cluster remembers where its snapshots are, tests them, and downloads a restore before it stops the tasks.</summary>
    public static ClusterCapability BackupChecks { get; } = Add(new("the check of a backup's repository", Release12, Managers)
    {
        StoredProperties =
        [
            "(kind=volume-verify)", "(kind=swarm-backup-record)", "(kind=volume-backup).IsInit", "BackupRepository", "InitRequest",
            "VerifyRequest", "Restore", "Status.Verification", "Backup.Repository", "Backup.Node", "Backup.MissingSnapshot",
            "Backup.Waiting", "Backup.RetentionError", "Backup.RepositoryError", "RestoredAt",
        ],
    });

    /// <summary>Any node may become a volume's primary, and an older one would ignore these settings.</summary>
    public static ClusterCapability ExtendedBackups { get; } = Add(
        new("a backup with dump, verify, keep.requested or a hook's service", Release12, AllNodes)
        {
            StoredProperties = ["BeforeService", "Dump", "DumpService", "Verify"],
        });

    /// <summary>An older node looks for a snapshot only under the name of the volume that gets it.</summary>
    public static ClusterCapability RestoreOfOther { get; } = Add(new("a restore from another volume's backup", Release12, AllNodes)
    {
        StoredProperties = ["(kind=volume-restore).SourceVolume", "(kind=volume-restore).With"],
    });

    /// <summary>A run can be cancelled and a schedule paused, and a new version of a secret or config starts no run.</summary>
    public static ClusterCapability JobControl { get; } = Add(new("the control of a job's runs", Release12, Managers)
    {
        StoredProperties = ["(kind=job-cancel)", "Runs[].IsCancelled", "ScheduleStatus.IsPaused", "ServiceStatus.PreviousRunTasks"],
    });

    /// <summary>The status of a paused update says whether its canary has failed.</summary>
    public static ClusterCapability FailedCanaries { get; } = Add(new("the record of a failed canary", Release12, Managers)
    {
        StoredProperties = ["HasCanaryFailed"],
    });

    /// <summary>A new version of a service at zero is started once, and a decision for fewer replicas names the busy ones.</summary>
    public static ClusterCapability IdleReplicas { get; } = Add(new("the start of an idle service for its update", Release12, Managers)
    {
        StoredProperties = ["BusySlots"],
    });

    /// <summary>Any node may run a proxy, and an older one would ignore these options.</summary>
    public static ClusterCapability ExtendedRoutes { get; } = Add(new(
        "a route with forward_auth, rewrite, redirect_regex, methods, match_headers, cors, compress, timeout, raw_path or challenge",
        Release12, AllNodes)
    {
        IsUsedBy = spec => RouteLabels.Effective(spec, null).Routes.Any(route => route.HasExtendedOptions()),
        StoredProperties =
        [
            "Routes[].Conditions", "Routes[].Challenge", "Routes[].Timeout", "Routes[].Compress", "Routes[].RawPath", "Routes[].Rewrites",
            "Routes[].RedirectRules", "Routes[].ForwardAuth", "Routes[].Cors",
        ],
    });

    /// <summary>The managers read more of Traefik's labels, with the options of Traefik's own configuration.</summary>
    public static ClusterCapability TraefikOptions { get; } = Add(new("an option of Traefik", Release12, Managers)
    {
        StoredProperties = ["Proxy.Traefik"],
    });

    public static ClusterCapability DnsProviders { get; } = Add(new("a DNS provider or an external account binding", Release12, Managers)
    {
        StoredProperties = ["Acme.DnsProvider", "Acme.DnsEnv", "Acme.EabKeyId", "Acme.EabKey"],
    });

    public static ClusterCapability ProxyFiles { get; } = Add(new("a default certificate or an access log file", Release12, AllNodes)
    {
        StoredProperties = ["Proxy.DefaultCertificate", "Proxy.AccessLog"],
    });

    /// <summary>An older proxy responds with 503 too, but without the page.</summary>
    public static ClusterCapability Maintenance { get; } = Add(new("the maintenance of a stack", Release12, Managers)
    {
        StoredProperties = ["StackMaintenance", "(kind=stack-maintenance-set)"],
    });

    /// <summary>The cluster records the stacks that volumes, built images and middlewares belong to.</summary>
    public static ClusterCapability Ownership { get; } = Add(new("the owner of a name", Release12, Managers)
    {
        StoredProperties = ["Ownership", "Header.HasOwners"],
    });

    /// <summary>The audit trail has addresses, calls that change no object, and refusals. No client pushes another's records out.</summary>
    public static ClusterCapability CallAudit { get; } = Add(new("the audit of calls", Release12, Managers)
    {
        StoredProperties = ["(kind=calls-record)", "ClientAddress", "UserUse", "User.User.LastUse"],
    });

    public static ClusterCapability UserConstraints { get; } = Add(new("a user's placement constraint", Release12, Managers)
    {
        StoredProperties = ["Spec.Constraints"],
    });

    /// <summary>An older worker passes no token on to the managers, so they would refuse every push that it takes.</summary>
    public static ClusterCapability StrictRegistry { get; } = Add(new("a strict registry", Release12, AllNodes)
    {
        StoredProperties = ["Spec.Strict", "Registry.WasStrict"],
    });

    /// <summary>An older node would ignore these labels of a container, as older clients ignored the keys.</summary>
    public static ClusterCapability TaskLinks { get; } = Add(new("a link's alias or a domainname", Release13, AllNodes)
    {
        IsUsedBy = ComposeRules.HasNames,
        Remove = ComposeRules.RemoveNames,
    });

    /// <summary>A volume's record has the stops that standbys know, the instants of kept copies, and restarts during a move.</summary>
    public static ClusterCapability VolumeIncidents { get; } = Add(new("a stop that a standby knows", Release13, Managers)
    {
        StoredProperties = ["KnownStops", "StoppedNodes", "LastTaskStart", "Move.IsRestart"],
    });

    /// <summary>An older leader would grant longer leases than the failover waits for.</summary>
    public static ClusterCapability FailoverTime { get; } = Add(new("a volume's failover.after", Release13, Managers)
    {
        StoredProperties = ["ShortLease"],
    });

    /// <summary>The leader records that a service's requests fail. The links between problems are only in responses.</summary>
    public static ClusterCapability RequestFailures { get; } = Add(new("the record of failing requests", Release13, Managers)
    {
        StoredProperties = ["Service.FailingRequests", "(kind=service-requests)", "CausedBy", "Problem.Effects"],
    });

    public static ClusterCapability HostedDashboard { get; } = Add(new("the dashboard on a route", Release13, Managers)
    {
        StoredProperties = ["Proxy.Dashboard"],
    });

    /// <summary>Also the key of a maintenance, and the labels of Traefik that need such options.</summary>
    public static ClusterCapability RoutePages { get; } = Add(new(
        "a route with error_page, satisfy or forward_auth.login", Release13, AllNodes)
    {
        IsUsedBy = spec => RouteLabels.Effective(spec, null).Routes.Any(route => route.HasPageOptions()),
        StoredProperties =
        [
            "Routes[].Satisfy", "Routes[].ErrorPage", "Routes[].ErrorService", "Routes[].HasTemporaryRedirect",
            "Routes[].HasTemporaryHttpsRedirect", "ForwardAuth.Login", "ForwardAuth.Host", "StackMaintenance.Key",
            "(kind=stack-maintenance-set).Key", "Conditions[].Subject=client",
        ],
    });

    public static ClusterCapability DnsRecords { get; } = Add(new("rfc2136, --acme-dns-image or --dns-records", Release13, Managers)
    {
        StoredProperties = ["Acme.DnsImage", "Acme.DnsRecords", "snapshot.AddressRecords", "(kind=address-records)"],
    });

    public static ClusterCapability AlertHeartbeat { get; } = Add(new("--notify-heartbeat", Release13, Managers)
    {
        StoredProperties = ["Notifications.Heartbeat"],
    });

    /// <summary>A node selects the lines of a log that have a text.</summary>
    public static ClusterCapability LogSearch { get; } = Add(new("a search in logs", Release13, OneNode));

    /// <summary>A node sends and receives the files of its volumes.</summary>
    public static ClusterCapability VolumeArchives { get; } = Add(new("a copy of a volume's files", Release13, OneNode));
}
