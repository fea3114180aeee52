using System.Runtime.CompilerServices;
using static Orchestrator.Shared.Model.Problems.ProblemSeverity;

namespace Orchestrator.Shared.Model.Problems;

/// <summary>The table of problems. A row's name is its code, which scripts read: a released code stays.</summary>
public static partial class ProblemTypes
{
    /// <summary>The refusal of a backup in a cluster with the problem <see cref="ClusterPaused"/>.</summary>
    public const string PausedRefusal =
        "this cluster was restored, and makes no backup while its original may still run. If that is gone for good, run: orch swarm resume";

    /// <summary>Replaces the advice of a problem that <see cref="ClusterProblem.MayBeSlow"/>.</summary>
    internal const string SlowAdvice = "[cpu?give node {cpu} more CPU, or reduce its load. ][clock?check the clocks of all hosts. ]"
        + "A host that still runs then comes back by itself, with its data";

    private const string SlowCause =
        "[cpu?; node {cpu} is short of CPU][clock?; node {clock} has a wrong clock or an expired certificate]";

    private const string DeployAgain = "if that was not intended, deploy the stack with all of its files, or roll it back";

    /// <summary>For the settings that a rollback keeps.</summary>
    private const string DeployAllFiles = "if that was not intended, deploy the stack with all of its files";

    private const string MoveToStandby =
        "[volume?. \"orch volume move {volume} {standby}\" takes that volume and its tasks to the standby, and loses no write]";

    private const string FailoverOutcome = "[serving?the failover has brought back {serving}; ]"
        + "[stranded?no replica of {stranded} has left the failed disk; ][unserved?no replica of {unserved} is serving; ]"
        + "[waiting?the shared folder of {waiting} is away; ]the writes between {from} and {until} are missing in volume[many?s] {volumes}"
        + "[earlier?; earlier failovers of this node lost the writes of {earlier}]";

    // It has no initialiser, because those of the three files run in no defined order. Only the rows' initialisers change it.
    private static Dictionary<string, ProblemType>? rows;

    /// <summary>After a change of leader, all nodes and managers are out of touch for some seconds.</summary>
    private static TimeSpan ElectionTime => TimeSpan.FromSeconds(15);

    public static ProblemType NoLeader { get; } = Add(new(
        Critical, "manager {name} finds no leader",
        "it reaches {reachable} of {managers} managers[majority?, but hears from no leader]" + SlowCause)
    {
        Advice = "[frozen?the tasks of a volume whose standby is on a missing manager are frozen. Otherwise, ]"
            + "[majority!without a majority, tasks keep running, but none is replaced and nothing can be deployed. Start the other "
            + "managers. Only if they are lost for good, continue without them with \"orch swarm init --force-new-cluster\"]"
            + "[majority?the other managers may have a leader. Check that they reach this one at its advertised address]"
            + "[pair?. \"orch swarm takeover\" does that, and also promotes this node's standby copies]",
        Remedies = "nodes", Aspect = "leader",
    });

    public static ProblemType ClusterPaused { get; } = Add(new(
        Critical, "the cluster is paused since its restore",
        "it makes no backups, runs no schedules or watches, sends no alerts, and leaves DNS records, certificates, the floating address "
        + "and cluster volumes alone")
    {
        Advice = "resume it if its original is gone for good. Never resume a drill", Command = "orch swarm resume",
    });

    public static ProblemType QuorumAtRisk { get; } = Add(new(
        Warning, "the quorum is at risk", "{reachable} of {managers} managers remain")
    {
        Advice = "if one more manager fails, the cluster accepts no changes", Command = "orch node ls", Remedies = "nodes",
        Aspect = "quorum", Delay = ElectionTime, Needs = Resources.Manager,
    });

    public static ProblemType BackupPasswordShared { get; } = Add(new(
        Warning, "the password of the cluster's backups is shared",
        "the cluster's backups contain all secrets and the CA key, and share their password with {user}, where workers and deployers "
        + "can read it")
    {
        Advice = "give the cluster its own repository and password with "
            + "\"orch swarm update --backup-to REPOSITORY --backup-password SECRET\", and delete its snapshots in the old repository",
        Remedies = "secrets",
    });

    public static ProblemType RegistryNotStrict { get; } = Add(new(
        Warning, "the cluster's registry trusts the workers",
        "root on a worker can replace any image in the registry, and sees the token of a user who logs in there")
    {
        Advice = "log in before you push on a worker, and let users log in with the output of \"orch user registry-token\". To keep "
            + "the registry as it is, use --strict=false",
        Command = "orch registry enable --strict",
    });

    public static ProblemType FloatingAddressUnheld { get; } = Add(new(
        Critical, "no node holds the floating address {name}", "clients get no answer at that address")
    {
        Advice = "it needs a running node on its subnet that has keepalived[label? and the label {label}]. To remove the address, run "
            + "\"orch swarm update --floating-address none\"",
        Command = "orch node ls", Remedies = "nodes", Aspect = "floating-address", Delay = ElectionTime,
    });

    /// <summary>A holder that has lost its power counts until its node is down.</summary>
    public static ProblemType FloatingAddressSplit { get; } = Add(new(
        Warning, "several nodes hold the floating address {name}", "{nodes} do not receive each other's VRRP advertisements")
    {
        Advice = "let multicast and IP protocol 112 pass between these nodes", Command = "orch node ls", Remedies = "nodes",
        Aspect = "floating-address", Delay = TimeSpan.FromSeconds(10),
    });

    public static ProblemType TooManyProblems { get; } = Add(new(
        Critical, "the cluster has {count} problems", "only {limit} of them get an alert")
    {
        Command = "orch problems", Aspect = "overflow",
    });

    /// <summary>
    /// A loss passes through these stages within seconds. They share a code, so that one silence and one alert cover them.
    /// </summary>
    public static ProblemType NodeDown { get; } = Add(new(
        Warning, "node {name} is [down?down][down!unreachable][recovered?, and its services run on other nodes]",
        "[stopped?it was stopped on purpose at {stopped}, and ][down?the node is down: the managers no longer hear from it][disconnected?the node has lost its connection to the managers]"
        + "[unknown?the node has not connected to the leader yet][ready?the other managers do not reach this manager]" + SlowCause)
    {
        Advice = "[outdated?the managers refuse its orch {outdated}: install their release on it. Then ]"
            + "[down?start the host or its daemon, or remove the node if it is gone permanently][down!check its daemon and the network]",
        Command = "orch node ps {name}", Remedies = "[down?removeNode] node", Aspect = "", Delay = ElectionTime,
        Breaks = Resources.Node, Needs = Resources.Disk,
    });

    /// <summary>It stands for the lost writes and former copies of the node's volumes. It is critical while a service is down.</summary>
    public static ProblemType NodeFailedOver { get; } = Add(new(
        Warning, "node {name} has failed over[recovered?, and its services run again]", FailoverOutcome)
    {
        Advice = "[snapshot?a backup has some of those writes, and \"orch problems --all\" shows which backup; ]"
            + "[kept?look for the writes in {kept} on that node if you need them, then ]acknowledge the failover, which deletes nothing",
        Remedies = "acknowledge volumes", Effect = FailoverOutcome, IsPast = true, Breaks = Resources.FormerPrimary, Needs = Resources.Host,
    });

    /// <summary>It has the key of <see cref="NodeDown"/>, which it becomes if the node stays away.</summary>
    public static ProblemType NodeRestarting { get; } = Add(new(
        Notice, "node {name} [back?has restarted][back!was stopped on purpose]",
        "[back?it came back at {back}, and its tasks and copies are catching up][back!it is marked down if it is not back by {until}]")
    {
        Remedies = "node", Aspect = "", Breaks = Resources.Node,
    });

    public static ProblemType LeaderClockSkew { get; } = Add(new(
        Warning, "node {name} has a wrong clock", "it is the leader, and {count} other nodes differ from it")
    {
        Advice = "synchronize its clock, for example with chrony or systemd-timesyncd", Command = "orch node ls", Remedies = "node",
    });

    public static ProblemType NodeLeft { get; } = Add(new(Notice, "node {name} has left", "the node has left the cluster")
    {
        Command = "orch node rm {name}", Remedies = "removeNode node", Aspect = "",
    });

    /// <summary>The conditions of nodes. Each node words the cause and the remedy itself.</summary>
    public static IReadOnlyList<ProblemType> Conditions { get; } =
    [
        Condition(ConditionTypes.AddressConflict, "has a container with an unassigned address"),
        Condition(ConditionTypes.AddressNotLocal, "does not have its advertised address"),
        Condition(ConditionTypes.AppArmorFailed, "runs containers without AppArmor", "drain"),
        Condition(ConditionTypes.BackupFailing, "cannot back up the cluster", "[part?backUpCluster]", needs: Resources.Disk),
        Condition(ConditionTypes.BehindNat, "is behind NAT, and other nodes cannot reach it"),
        Condition(ConditionTypes.CdiSpecInvalid, "has a CDI file that cannot be used"),
        Condition(ConditionTypes.CertificateStale, "cannot renew or use its certificate", needs: Resources.Disk | Resources.Certificate),
        Add(
            new(Critical, "node {name} has a wrong clock or an expired certificate", "{error}")
            {
                Remedies = "node", Breaks = Resources.Certificate | Resources.Copy,
            },
            ConditionTypes.CertificateTimeInvalid),
        Condition(ConditionTypes.CleanupBlocked, "cannot free disk space", needs: Resources.Disk | Resources.DiskReserve),
        Condition(ConditionTypes.ClockSkew, "has a wrong clock"),
        Condition(ConditionTypes.ContainerFillsDisk, "has a container that fills its disk"),
        Condition(ConditionTypes.CpuPressure, "is short of CPU"),
        Condition(ConditionTypes.CsiPluginDown, "has a CSI plugin that does not respond"),
        Add(
            new(Critical, "node {name} has a failed disk", "{error}")
            {
                Advice = "read the kernel log on the host (dmesg). Repair its file system or replace its disk, and restart the host. "
                    + "The node accepts tasks again when the disk works[volume?. Volume {volume} does not fail over automatically: "
                    + "\"orch volume promote {volume}\" switches to its standby copy, without any writes after that copy]",
                Command = "orch node ps {name}", Remedies = "node",
                Breaks = Resources.Node | Resources.Disk,
            },
            ConditionTypes.DiskFailed),
        Disk(ConditionTypes.DiskFull, "has a full disk", Resources.DiskSpace | Resources.Copy, Resources.None, MoveToStandby),
        Disk(ConditionTypes.DiskPressure, "is running out of disk space", Resources.DiskReserve, Resources.DiskSpace),
        Condition(ConditionTypes.DiskQuotaExceeded, "holds back writers that exceed a disk quota"),
        Condition(ConditionTypes.EncryptionFailing, "cannot encrypt its traffic to other nodes", "drain", Resources.Network),
        Condition(ConditionTypes.ExportFailing, "cannot export metrics or logs"),
        Condition(ConditionTypes.FilesNotApplied, "runs a task without the deployed files"),
        Condition(
            ConditionTypes.FirewallBlocks, "has a firewall that drops traffic", "drain", Resources.Network | Resources.Firewall,
            Resources.Firewall),
        Condition(ConditionTypes.ImageDamaged, "has a damaged image", needs: Resources.Disk),
        Condition(ConditionTypes.ImageRepaired, "has repaired a damaged image"),
        Condition(ConditionTypes.LastCopyPending, "sends a last copy of volume {part} before a failover", needs: Resources.Disk),
        Condition(
            ConditionTypes.ManagerDegraded, "[part?reports a problem as a manager][part!has a degraded manager]",
            breaks: Resources.Manager, needs: Resources.Disk | Resources.DiskSpace),
        Condition(ConditionTypes.ManagerUnreachable, "reaches no manager", needs: Resources.Certificate),
        Condition(ConditionTypes.ManagerReplaced, "was replaced as the manager"),
        Condition(ConditionTypes.MemoryPressure, "is low on memory", breaks: Resources.Memory, needs: Resources.Memory),
        Condition(ConditionTypes.NetworkBroken, "has a broken container network", "drain", Resources.Network),
        Condition(ConditionTypes.NodeCloned, "has a clone"),
        Condition(ConditionTypes.NodeWentBack, "was reverted to a snapshot"),
        Condition(ConditionTypes.NotificationFailing, "cannot send alerts"),
        Condition(ConditionTypes.PluginDown, "cannot start a plugin"),
        Add(
            new(Warning, "node {name} cannot open a published port", "{error}")
            {
                Advice = "stop the program that uses the port, and the node opens it automatically. Or publish another port",
                Remedies = "ports node", Breaks = Resources.Port, Needs = Resources.Port, ImpairsNode = true,
            },
            ConditionTypes.PortConflict),
        Condition(ConditionTypes.FloatingAddressFailing, "cannot hold the floating address"),
        Condition(ConditionTypes.ProxyFailing, "has a failing proxy", "routes", breaks: Resources.Port, needs: Resources.Disk),
        Condition(ConditionTypes.RecordsUnreadable, "runs without records that it could not read"),
        Condition(ConditionTypes.RecoveryIncomplete, "has not fully recovered after a daemon restart"),
        Condition(ConditionTypes.RegistryDown, "cannot serve the cluster's registry", needs: Resources.Disk),
        Condition(ConditionTypes.RepeatedFailure, "has an operation that keeps failing", needs: Resources.Disk | Resources.DiskSpace),
        Condition(ConditionTypes.SettingsNotApplied, "has not applied its changed settings"),
        Condition(ConditionTypes.SocketLost, "has a container that has lost the daemon's socket"),
        Condition(ConditionTypes.TakeoverPossible, "can take over from its manager"),
        Condition(
            ConditionTypes.TunnelDown, "has no tunnel to another node", "drain", Resources.Network | Resources.Tunnels,
            Resources.Firewall | Resources.Tunnels),
        Condition(ConditionTypes.UserPortClosed, "cannot open the port for users"),
        Condition(ConditionTypes.VolumeFrozen, "has frozen the containers of a volume"),
        Condition(ConditionTypes.VolumeStillMounted, "cannot unmount a cluster volume"),
        Condition(ConditionTypes.VolumeStuck, "cannot retire its old copy of a volume", needs: Resources.Disk | Resources.DiskSpace),
        Condition(ConditionTypes.SharedFolderFailing, "cannot serve or mount a shared folder"),
        Condition(ConditionTypes.VolumeWriteMissed, "has found a write that earlier copies of a volume missed"),
    ];

    public static IEnumerable<ProblemType> All => rows!.Values;

    // The losses of a change. The message of a loss is true before the change and after it.
    public static ProblemType BackupsEnded { get; } = Loss(
        "has stopped or reduced the backups of " + Title,
        Title + " [all?gets no more backups][schedule?gets no more scheduled backups][keep?keeps fewer snapshots of its backups]",
        DeployAllFiles);

    public static ProblemType BackupIncomplete { get; } = Loss(
        "has given service {name} data without a backup", "service {name} writes {sources}, which the backup of its stack leaves out");

    public static ProblemType StandbysRemoved { get; } = Loss(
        "has removed standby copies of " + Title,
        Title + " has {copies} standby copies instead of {former}[until?; it keeps the others until {until}]", DeployAllFiles);

    public static ProblemType VolumeUnmounted { get; } = Loss(
        $"has left {Title} unmounted",
        "no service mounts " + Title + ": its data stays on its node[backup?, and gets no more scheduled backups]");

    public static ProblemType DataLeftBehind { get; } = Loss(
        "has disconnected service {name} from its data", "service {name} no longer has its data at {part}, which stays in {source}",
        "if that was not intended, mount that source again");

    public static ProblemType FilesNotRolledBack { get; } = Loss(
        "has left files of a newer version in volume {name}", "volume {name} keeps {files}, which the application may have written",
        "copy the version's files over them with \"orch volume cp FILE {name}:PATH\"");

    public static ProblemType RouteUnprotected { get; } = Loss(
        "has removed protection from route {name}{path}", "route {name}{path} is served without {protections}", DeployAllFiles);

    public static ProblemType AllowRemoved { get; } = Loss(
        "has removed \"allow\" from service {name}", "service {name} admits {opened}", DeployAllFiles);

    public static ProblemType HostRemoved { get; } = Loss("has removed the host name {name}", "no route serves {name}");

    public static ProblemType FileDropped { get; } = Loss(
        "has dropped {part} from stack {name}", "stack {name} no longer has the settings of {part}, with which it was deployed");

    public static ProblemType ReplicasReset { get; } = Loss(
        "has undone the scaling of service {name}",
        "service {name} has {replicas} replicas instead of the {former} to which it was scaled by hand",
        "scale it again, and write the number into the stack's file");

    public static ProblemType StackUnprotected { get; } = Loss(
        "has unprotected stack {name}", "stack {name} is not protected", DeployAllFiles);

    public static ProblemType DatabaseDowngraded { get; } = Loss(
        "has rolled back the image of service {name}",
        "service {name} runs its earlier image {image} on {data}, whose files the newer image may have upgraded",
        "if it does not start, go back to the newer image, or restore a backup of that time");

    public static ProblemType TasksRegrouped { get; } = Loss(
        "has moved the services of stack {name} to one node",
        "the running tasks of {services} are replaced, because a service with docker.sock or the host's network needs them on its node");

    /// <summary>Whether the loss refuses a change about which nobody can be asked. The others only warn a script.</summary>
    public static bool NeedsConsent(ProblemType loss) =>
        new[] { BackupsEnded, StandbysRemoved, RouteUnprotected, AllowRemoved, StackUnprotected, FileDropped, DatabaseDowngraded }
            .Contains(loss);

    public static ProblemType MigrationLasts { get; } = Add(new(
        Warning, "migration {name} has not finished", "it has been running since {since}, and blocks every other change to its stack")
    {
        Advice = "its log may show that it waits for a lock. To stop it, run \"orch service run --cancel {name}\""
            + "[unlimited?; x-orch.timeout sets a time limit]",
        Command = "orch service logs {name}", Remedies = "log", Aspect = "migration",
    });

    public static ProblemType MigrationStopped { get; } = Add(new(Warning, "migration {name} was stopped", "{error}")
    {
        Advice = "fix the cause, and deploy again", Command = "orch service logs {name}", Remedies = "log", Aspect = "migration",
        Needs = Resources.Deploy,
    });

    public static ProblemType MigrationOutdated { get; } = Add(new(
        Warning, "the schema may be older than the code", "volume {volume} has data from before the last run of migration {name}")
    {
        Advice = "if the stack runs the version that you want, run the migration. The next deploy runs it too",
        Command = "[job?orch service run {name}][job!orch service restart {name}]", Remedies = "[job?run][job!restart]", Aspect = "schema",
    });

    public static ProblemType StackStopped { get; } = Add(new(
        Notice, "stack {name} is stopped", "an operator has stopped {services}, and the next deploy starts the services that it includes")
    {
        Command = "orch stack start {name}",
    });

    public static ProblemType WatchFailed { get; } = Add(new(
        Warning, "the newest commit of watch {name} has not arrived", "its run has {state}")
    {
        Advice = "fix the cause, and push a commit or run the watch again. To confirm a refused commit, edit the watch in the dashboard, "
            + "or deploy that commit once yourself",
        Command = "orch {command} watch logs {name}", Aspect = "watch", Needs = Resources.Deploy,
    });

    public static ProblemType WatchCannotRead { get; } = Add(new(
        Warning, "watch {name} cannot read its branch", "new commits have gone unnoticed since {since}")
    {
        Command = "orch {command} watch logs {name}", Aspect = "watch", Delay = TimeSpan.FromMinutes(5),
    });

    public static ProblemType ServiceAwaitsRemoval { get; } = Add(new(
        Notice, "service {name} is no longer in its stack", "it keeps its tasks, routes and ports until a deploy of the stack has succeeded")
    {
        Command = "orch service rm {name}", Aspect = "removal", Delay = TimeSpan.FromMinutes(1),
    });

    public static ProblemType ServiceWithoutNode { get; } = Add(new(
        Warning, "service {name} has no task", "no active node satisfies its constraints[constraints? ({constraints})] and its platform")
    {
        Advice = "correct the constraints, or label or activate a node", Command = "orch node ls", Remedies = "constraints nodes",
        Aspect = "nodes", Delay = TimeSpan.FromSeconds(10), Needs = Resources.Host,
    });

    public static ProblemType ServiceStalled { get; } = Add(new(
        Warning, "service {name} makes no progress", "it has made no progress for {time}[error?: {error}]")
    {
        Advice = "the cluster keeps waiting. Fix the cause, or roll the change back", Command = "orch service ps {name}",
        Remedies = "log versions", Needs = Resources.Tasks,
    });

    public static bool Contains(string code) => rows!.ContainsKey(code);

    /// <summary>A node's report can name only a cause of a task, or one of a later release, which counts as a plain failure.</summary>
    public static ProblemType FindCause(string code) =>
        code.StartsWith("Task", StringComparison.Ordinal) ? rows!.GetValueOrDefault(code, TaskFailed) : TaskFailed;

    /// <summary>A node cannot raise a problem of another kind, such as an event, as its condition.</summary>
    public static ProblemType FindCondition(string type) =>
        Find(Contains(type) && !Conditions.Contains(Find(type)) ? ConditionTypes.RepeatedFailure : type);

    /// <summary>A later release may have a code that this table lacks.</summary>
    public static ProblemType Find(string code) =>
        rows!.GetValueOrDefault(code) ?? new(Warning, "{name} reports {code}", "{error}") { Code = code };

    private static ProblemType Loss(string effect, string message, string advice = DeployAgain, [CallerMemberName] string code = "") => Add(
        new(Warning, $"a change[by? by {{by}}] {effect}", message)
        {
            Advice = $"{advice}. Then acknowledge this problem", Remedies = "acknowledge", IsLoss = true,
        }, code);

    private static ProblemType Condition(
        string type, string effect, string remedy = "", Resources breaks = default, Resources needs = default) => Add(
        new(Warning, $"node {{name}} {effect}", "{error}")
        {
            Remedies = $"{remedy} node", Breaks = breaks, Needs = needs,
            ImpairsNode = type is ConditionTypes.TunnelDown or ConditionTypes.NetworkBroken or ConditionTypes.EncryptionFailing
                or ConditionTypes.ProxyFailing or ConditionTypes.RecoveryIncomplete,
        },
        type);

    private static ProblemType Disk(string type, string effect, Resources breaks, Resources needs, string remedy = "") => Add(
        new(Warning, $"node {{name}} {effect}", "{error}" + remedy)
        {
            Advice = "[users?{users}]",
            Command = "orch system df --cluster", Remedies = "images node",
            Breaks = breaks, Needs = needs,
        },
        type);

    /// <summary>Completes a row that a factory has added.</summary>
    private static ProblemType Depends(this ProblemType row, Resources needs, Resources breaks = default) =>
        rows![row.Code] = row with { Needs = needs, Breaks = row.Breaks | breaks };

    private static ProblemType Add(ProblemType row, [CallerMemberName] string code = "")
    {
        (rows ??= new(StringComparer.Ordinal)).Add(code, row with { Code = code });
        return rows[code];
    }
}
