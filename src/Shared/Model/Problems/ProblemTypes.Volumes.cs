using System.Runtime.CompilerServices;
using Orchestrator.Shared.SharedFolders;
using static Orchestrator.Shared.Model.Problems.ProblemSeverity;

namespace Orchestrator.Shared.Model.Problems;

// The problems of owned volumes. Each message names the volume, because waiting tasks and warnings show it without a subject.
public static partial class ProblemTypes
{
    /// <summary>For every text that predicts or reports the freeze of a volume.</summary>
    public const string FreezeAdvice = "to prevent that, give the volume \"failover: manual\", or run three managers";

    private const string Title = "[title!volume {name}]{title}";
    private const string OnLostNode =
        Title + " is on node {node}, which [removed?was removed][removed!is down][disk? for this volume, because its disk has failed]";

    private const string BringBack =
        "[rejoin?join its host again and run \"orch volume move {name} NODE\" if that makes it a new node, with the new id]"
        + "[rejoin!bring the node back]";

    private const string GiveUp = "[backup?restore a backup with \"orch volume restore {name}\", or ]"
        + "discard the data with \"orch volume abandon {name}\"";

    private const string Promote = "fail over without the last writes with \"orch volume promote {name}\"";
    private const string PromoteKept =
        "[copy?continue from an older copy with \"orch volume promote {name} --from {holder}:{copy}\", or ]";

    private const string LeavePath = "discard the files in {path} with \"orch volume abandon {tie}\"";
    private const string LastBackup = "[last?the last one is from {last}][last!it has none]";
    private const string Inspect = "orch volume inspect {name}";

    public static ProblemType VolumeNodeLost { get; } =
        Unavailable(OnLostNode, $"{BringBack}, or {PromoteKept}{GiveUp}", "[backup?restore] [rejoin?move] abandon");

    public static ProblemType VolumeFailoverBlocked { get; } = Unavailable(
        OnLostNode + ", and no standby copy takes over: {reason}",
        $"{BringBack}, or [promote?{Promote}][tie?{LeavePath}, so that the copy can take over without the last writes]"
        + "[unfit?let the standby's node run the tasks: the copy then takes over by itself]",
        "[rejoin?move]");

    public static ProblemType VolumeFailoverWaits { get; } = Unavailable(
        OnLostNode,
        "a standby copy takes over when [idle!the node is considered lost, or after failover.after][idle?a task needs the volume]", "");

    public static ProblemType VolumeNotInPlace { get; } = Add(new(
        Critical, Title + " is not available", Title + " is not in place on node {node}: {error}")
    {
        Advice = "[replaced?\"orch volume move {name} {node}\" goes back to the previous data]",
        Remedies = "[replaced?move] [backup?restore] volume",
        Breaks = Resources.Data, Needs = Resources.Disk,
    });

    public static ProblemType VolumeCannotFailOver { get; } = Volume(
        "cannot fail over", "volume {name} cannot fail over: {reason}", $"[tie?drain its node, {LeavePath}, and ][lost?{Promote}]", "")
        .Depends(Resources.Data | Resources.Copy | Resources.Disk).KeepingAdvice("volume {name} cannot fail over[lost? ({reason})]");

    public static ProblemType VolumeMayFreeze { get; } = Add(new(
        Notice, "volume {name} freezes without node {node}",
        "if node {node} is lost, the tasks of volume {name} freeze on node {primary}, because its standby and the quorum are both gone")
    {
        Advice = FreezeAdvice, Remedies = "volume nodes",
    });

    public static ProblemType VolumeCannotLeave { get; } =
        Volume("cannot move", Title + " cannot leave node {node}: {error}", "", "").Depends(Resources.WorkingHost);

    public static ProblemType VolumeMoveFailing { get; } = Volume(
        "cannot move",
        Title + " cannot be moved to node {target}: {error}[kept?. That node keeps old copies: {kept}]",
        "\"orch volume move {name} NODE\" chooses another node", "move").Depends(Resources.WorkingHost, Resources.Move);

    public static ProblemType VolumeHoldsTasks { get; } = Volume(
        "cannot move", "the tasks have to leave their node, but {reason}", "", "nodes");

    public static ProblemType VolumeReaderExcluded { get; } = Volume(
        "cannot be read", "a service that reads " + Title + " cannot run on node {node}, which has the data",
        "change its constraints", "");

    public static ProblemType VolumeFilesFailed { get; } = Add(new(Warning, "volume {name} cannot get the deployed files", "{error}")
    {
        Advice = "it keeps its previous files. Fix the cause, and deploy again", Command = "orch volume inspect {name}",
    });

    public static ProblemType VolumeFilesDiffer { get; } = Add(new(
        Warning, "volume {name} differs from the deployed files",
        "{name} differs in {files}, because of the application's writes or a restore")
    {
        Advice = "if they are code, copy the project's files with \"orch volume cp FILE {name}:PATH\". "
            + "Otherwise give the project what the volume has, and deploy",
        Command = "orch volume inspect {name}",
    });

    public static ProblemType VolumeWritesLost { get; } = Event(
        Critical, "has lost its last writes",
        "volume {name} failed over to a standby copy: the writes between {from} and {until} are missing",
        "[snapshot?snapshot {snapshot} from {saved} has some of them, and is exempt from retention]")
        .Depends(Resources.FormerPrimary, Resources.Writes);

    public static ProblemType VolumeCopyDamaged { get; } = Event(
        Critical, "may have damaged data", "volume {name} failed over to a standby copy that is damaged, at least in {damage}",
        "check the data and the disk of node {node}, or restore a backup with \"orch volume restore {name}\"");

    public static ProblemType VolumeLeftFullDisk { get; } = Event(
        Warning, "has left a full disk",
        "volume {name} was moved from node {node} to node {target}, because its task kept failing on a full disk. No write was lost",
        "free some space on node {node}, and acknowledge this problem");

    public static ProblemType VolumeCopyRepaired { get; } = Event(
        Warning, "had a damaged copy", "the copy of volume {name} on node {node} was damaged, and was repaired at {at}",
        "check that node's disk and memory");

    public static ProblemType BackupSecretMissing { get; } = Backup("volume {name} cannot be backed up: {reason}", "", "secrets");

    public static ProblemType BackupRepositoryMissing { get; } = Add(new(
        Critical, "volume {name} has lost its backups",
        "the repository of volume {name} is missing or has none of its snapshots, as node {node} sees it. "
        + "The last one was {snapshot}[from?, made on node {from}]")
    {
        Advice = "mount the repository's storage there, or copy the repository back; or continue without those snapshots with "
            + "\"orch volume backup --init {name}\"",
        Remedies = "volume", Aspect = "backup",
    });

    public static ProblemType BackupFailed { get; } =
        Backup($"the backup of volume {{name}} has failed, and {LastBackup}: {{error}}", "", "backUp")
            .Depends(Resources.WorkingHost | Resources.Repository);

    public static ProblemType BackupOverdue { get; } =
        Backup($"the backup of volume {{name}} is overdue, and {LastBackup}", "run \"orch volume backup {name}\"", "backUp")
            .Depends(Resources.WorkingHost);

    /// <summary>The next backup may find it again.</summary>
    public static ProblemType BackupRepositoryUnreadable { get; } = Add(new(
        Warning, "the backups of volume {name} cannot be read", "the repository of volume {name} cannot be read: {error}")
    {
        Remedies = "volume", Aspect = "backup", Delay = TimeSpan.FromMinutes(5),
        Breaks = Resources.Repository, Needs = Resources.Repository,
    });

    public static ProblemType BackupRetentionFailed { get; } = Volume(
        "keeps its old snapshots", "volume {name} was backed up, but its old snapshots could not be removed: {error}", "", "");

    public static ProblemType BackupVerifyFailed { get; } = Add(new(
        Critical, "the backup of volume {name} has failed its test",
        "the test restore of volume {name} has failed, and [last?the last one that passed was at {last}][last!none has passed]: {error}")
    {
        Advice = "after the repair, run \"orch volume verify {name}\"", Remedies = "volume",
    });

    public static ProblemType VolumeRestoreFailed { get; } = Add(new(
        Warning, "volume {name} was not restored", "volume {name} was not restored, and has kept its data: {error}")
    {
        Remedies = "volume acknowledge", IsPast = true,
    });

    public static ProblemType VolumeRestoreStalled { get; } = Add(new(
        Warning, "the restore of volume {name} makes no progress", "the download for volume {name} has read nothing since {since}")
    {
        Advice = "check the repository's storage, or cancel the restore", Command = "orch volume restore --cancel {name}",
        Remedies = "cancelRestore volume", Needs = Resources.WorkingHost,
    });

    public static ProblemType VolumeStalled { get; } = Add(new(
        Warning, Title + " makes no progress", "the {operation} of " + Title + " has made no progress since {since}")
    {
        Advice = "the cluster keeps retrying. \"orch volume move {name} {node}\" cancels a move or a restore",
        Command = "orch volume inspect {name}", Remedies = "move volume",
        Needs = Resources.WorkingHost,
    });

    public static ProblemType StandbyImpossible { get; } = Volume(
        "is missing a standby copy", "volume {name} has {count} of {copies} standby copies",
        "add an active node that satisfies the constraints of its services", "nodes").Depends(Resources.SpareNode);

    /// <summary>Enough nodes qualify, so the leader normally adds one at once.</summary>
    public static ProblemType StandbyMissing { get; } = Add(new(
        Warning, "volume {name} is missing a standby copy",
        "volume {name} has {count} of {copies} standby copies, and no node can store another")
    {
        Advice = "check the free resources of the other nodes, and their old copies of the volume", Command = Inspect,
        Remedies = "nodes volume", Delay = TimeSpan.FromMinutes(1),
    });

    public static ProblemType StandbyNotSpread { get; } = Add(new(
        Warning, "the copies of volume {name} are not in separate zones",
        "the copies of volume {name} need different values of {attribute}, but are on {nodes}")
    {
        Advice = "label the nodes, or add an active node in another zone that satisfies the constraints of its services",
        Remedies = "nodes volume", Delay = TimeSpan.FromMinutes(1),
    });

    public static ProblemType StandbyStale { get; } = Volume(
        "has an outdated standby copy",
        "the standby copy of volume {name} on node {node} [last?is from {last}][last!is not complete]: "
        + "[away?that node is not ready]{error}[slow?the copies do not keep up]",
        "[slow?check the network and the disks, or make \"every\" longer]", "").Depends(Resources.Copy | Resources.WorkingHost);

    public static ProblemType StandbyImageMissing { get; } = Volume(
        "has a standby without an image",
        "service {service} could not start at the standby copy of volume {name}: node {node} cannot get "
        + "[path!the image {image}]{path} ({error})",
        "[local?repair that node, or load the image there]"
        + "[local!if the registry's login has expired, run \"orch login][registry? {registry}]"
        + "[local!\" and \"orch service update --with-registry-auth {service}\"]",
        "");

    public static ProblemType VolumeDiverged { get; } = Add(new(
        Warning, "volume {name} has a diverged copy",
        "node {node} has an old copy of volume {name}, which may contain writes that no other copy has")
    {
        Advice = "[kept?copy what you need from its volume {kept}, then remove it with \"orch volume rm --node {node} {kept}\"]"
            + "[copy?; or switch to it with \"orch volume promote {name} --from {node}:{copy}\"]"
            + "[kept!the copy becomes a volume with another name when that node next reports]",
        Remedies = "[kept?keptCopy] volume acknowledge",
        IsAcceptable = true, Breaks = Resources.SnapshotTime, Needs = Resources.Writes | Resources.Copy | Resources.SnapshotTime,
    });

    public static ProblemType DivergedCopiesKept { get; } = Add(new(
        Notice, "[stack?stack][stack!volume] {name} has diverged copies that take disk space",
        "[stack?stack][stack!volume] {name} has {count} diverged [many?copies][many!copy] on {nodes}[size?, with a size of {size}]")
    {
        Advice = "a diverged copy may contain writes that no other copy has. Copy what you need, then remove all with "
            + "\"orch volume prune --diverged {name}\"",
        Remedies = "volumes",
    });

    public static ProblemType VolumeLeftBehind { get; } = Add(new(
        Critical, "volume {name} is missing data",
        "a task started on an empty or older volume {name}: the data on node {primary} is missing what was written on node {node}")
    {
        Advice = "place the task there again, or accept this with \"orch volume abandon {name}\". "
            + "After \"orch swarm update --volumes follow\", data moves with its task",
        Remedies = "abandon volume",
    });

    public static ProblemType VolumeNameShared { get; } = Volume(
        "shares its name", "service {service} has its own volume {name} on node {node}, which does not move with it",
        "give that volume another name, or set \"data: local\"", "");

    public static ProblemType VolumeFilesPassedOver { get; } = Volume(
        "has unused files on another node",
        "node {node} has a volume {name} whose files differ from those in use on node {primary}",
        "[tie!switch to them with \"orch volume promote {name} --from {node}\", or ]"
        + "delete them with \"orch volume rm --node {node} {name}\"",
        "");

    public static ProblemType SharedFolderHasDatabase { get; } = Volume(
        "is shared, and has a database's files",
        "the shared folder {name} has the file {file}. A database is slow there, and can be damaged if several nodes write it",
        "give the database a volume of its own, without \"data: shared\"",
        "");

    public static ProblemType SharedFolderLacksProgram { get; } = Volume(
        "cannot use every node",
        "node {node}[more? and others lack][more! lacks][client? the server of] GlusterFS, so[client! no task with] the shared folder "
        + "{name}[client? cannot move][client! runs] there",
        SharedFolderMounts.InstallAdvice + ". If it is installed, \"orch system check\" on that node shows what it lacks",
        "");

    private static ProblemType Volume(string effect, string message, string advice, string remedies, [CallerMemberName] string code = "") =>
        Add(new(Warning, $"{Title} {effect}", message) { Advice = advice, Remedies = $"{remedies} volume" }, code);

    private static ProblemType KeepingAdvice(this ProblemType row, string effect) =>
        rows![row.Code] = row with { KeepsAdvice = true, Effect = effect };

    private static ProblemType Unavailable(string message, string advice, string remedies, [CallerMemberName] string code = "") => Add(
        new(Critical, Title + " is not available", message)
        {
            Advice = advice, Remedies = $"{remedies} volume", Aspect = "data", KeepsAdvice = true,
            Effect = Title + " is not available[reason? ({reason})][clients?, so {clients} cannot use it]",
            Breaks = Resources.Data, Needs = Resources.Host,
        },
        code);

    private static ProblemType Backup(string message, string advice, string remedies, [CallerMemberName] string code = "") => Add(
        new(Warning, "volume {name} is not backed up", message)
        {
            Advice = advice, Remedies = $"{remedies} volume", Aspect = "backup",
            Breaks = Resources.Repository, Needs = Resources.Repository,
        },
        code);

    private static ProblemType Event(
        ProblemSeverity severity, string effect, string message, string advice, [CallerMemberName] string code = "") => Add(
        new(severity, $"volume {{name}} {effect}", message) { Advice = advice, Remedies = "volume acknowledge", IsEvent = true }, code);
}
