using System.Runtime.CompilerServices;
using Orchestrator.Shared.Compose;
using static Orchestrator.Shared.Model.Problems.ProblemSeverity;

namespace Orchestrator.Shared.Model.Problems;

// The problems of tasks, services and routes. A task's code is also the Cause in its status.
public static partial class ProblemTypes
{
    /// <summary>The aspect of all problems of a service's tasks.</summary>
    public const string TasksAspect = "tasks";

    private const string Logs = "[task?orch service logs {task}][task!orch service logs {name}]", Ps = "orch service ps {name}";
    private const string ShareVolume = "let the replicas leave the node of their volume with \"data: shared\"";

    /// <summary>A program may fail because of any of these.</summary>
    private const Resources ProgramNeeds = Resources.Data | Resources.WorkingHost | Resources.Peers;

    private const Resources VolumeNeeds = Resources.Data | Resources.Move | Resources.Host;

    public static ProblemType TaskExited { get; } = OfTasks("the program exits with an error", "log variable", Logs);

    public static ProblemType TaskEnded { get; } =
        OfTasks("give the service a command that keeps running, or restart: on-failure if it is meant to exit", "command log", Logs)
            .Depends(Resources.None);

    public static ProblemType TaskOutOfMemory { get; } =
        OfTasks("raise the memory limit, or find out why the program needs more", "resources log", Logs)
            .Depends(Resources.None, Resources.Peers);

    /// <summary>The node or its kernel has killed the task below the task's own limit.</summary>
    public static ProblemType TaskNodeOutOfMemory { get; } = OfTasks(
        "its node ran out of memory. If the program keeps growing, find out why. Otherwise add memory, or a node", "log nodes resources")
        .Depends(Resources.Memory, Resources.Peers | Resources.Memory);

    public static ProblemType TaskProgramMissing { get; } = OfTasks("the command's executable is not in the image", "command image")
        .Depends(Resources.None);

    public static ProblemType TaskUnhealthy { get; } = OfTasks("the program runs, but its health check fails", "log healthCheck", Logs, 10);

    /// <summary>The task is not killed: see <see cref="ComposeRules.SlowStart"/>.</summary>
    public static ProblemType TaskNeverHealthy { get; } =
        OfTasks("if the program only starts slowly, give its health check a longer start_period", "log healthCheck", Logs, 10);

    public static ProblemType TaskNotReady { get; } =
        OfTasks("the task gets no traffic while it is paused, or while its readiness check fails", "log", Logs, 10);

    /// <summary>A tool may stop a container for a short time, as for a backup. This is the cause until the task serves again.</summary>
    public static ProblemType TaskStopped { get; } = OfTasks(
        "unless a backup or another tool still needs it stopped, run \"orch start CONTAINER\" on its node. Or replace the task, "
        + "which loses its files outside volumes",
        "restart", "orch service restart {name}", 60).Depends(Resources.None);

    public static ProblemType TaskNotListening { get; } = OfTasks("the program has not opened its port yet", "log ports", Logs, 10)
        .Depends(ProgramNeeds, Resources.Listener);

    /// <summary>The task is not killed, and gets traffic if it listens later.</summary>
    public static ProblemType TaskNeverListens { get; } = OfTasks(
        "its log may say what it waits for. If it starts slowly, or is not meant to listen, give it a health check. "
        + "If it listens only after the old task has stopped, set update_config.order or --update-order to stop-first",
        "log ports", Logs).Depends(ProgramNeeds, Resources.Listener);

    /// <summary>No task reports an error, and none serves.</summary>
    public static ProblemType TaskNotStarted { get; } = OfTasks("", "log restart", Logs);

    public static ProblemType RequestsFailing { get; } = Add(new(
        Warning, "[percent?service {name} has failing requests][percent!a replica of service {name} accepts no requests]",
        "[percent?{percent}% of its requests have failed][both?; ]{error}[program?, with a status of 500 or more]"
        + "[idle?; it refers to service {idle}, which runs no task]")
    {
        Advice = "[ended?if it needs that service, run \"orch service restart {idle}\", and give that one restart: always. Otherwise ]"
            + "[zero?if it needs that service, run \"orch service scale {idle}=1\". Otherwise ]"
            + "[error?its container runs, but the program has exited or hangs. A health check would replace such a task]"
            + "[program?its log may say why, and \"orch route logs {name}\" shows the requests]",
        Command = "orch service logs {name}", Remedies = "log [error?restart healthCheck] versions",
        Needs = Resources.Tasks | Resources.Routes | Resources.WorkingHost | Resources.Peers | Resources.Network,
    });

    public static ProblemType TaskWrongPort { get; } =
        OfTasks("a published port or a route points to a port on which the program does not listen", "routePort ports log", Logs)
            .Depends(Resources.None, Resources.Listener);

    public static ProblemType TaskOnLocalhost { get; } = OfTasks("make the program listen on 0.0.0.0", "variable command", Logs)
        .Depends(Resources.None, Resources.Listener);

    public static ProblemType TaskImageMissing { get; } =
        OfTasks("check the image's name and tag, and that its registry works", "image")
            .Depends(Resources.WorkingHost | Resources.Image, Resources.Image);

    public static ProblemType ServiceDataSplit { get; } = Add(new(
        Warning, "the data of service {name} is split",
        "the replicas of service {name} run on {count} nodes, and each node has its own volume {volume}")
    {
        Advice = "run \"orch service scale {name}=1\". Download the files from each other node among {nodes} with "
            + "\"orch volume cp --node OTHER {volume}:/. DIRECTORY\", and upload them to the replica's node with "
            + "\"orch volume cp --node KEPT DIRECTORY/. {volume}:/\". "
            + "Then remove the service and deploy it again, because its replicas would return to their previous nodes. "
            + "To keep them on several nodes, deploy it then with \"data: shared\". "
            + "If each node may have its own data, give the volume \"data: local\"",
    });

    public static ProblemType ServiceDataLeft { get; } = Add(new(
        Warning, "service {name} has left data behind",
        "service {name} has written {source} on node {node}, and now runs on another node, which has separate data")
    {
        Advice = "bring the service back to that node, and give the mount \"data: follow\" in its x-orch to make it a volume. "
            + "If every node has the data, or none needs it, give the mount \"data: local\"",
    });

    public static ProblemType TaskRejected { get; } = OfTasks("the node cannot prepare the task", "file constraints");

    public static ProblemType TaskFailed { get; } = OfTasks("", "log restart", Logs);

    public static ProblemType TaskNodeDown { get; } =
        OfTasks("tasks start on other nodes when their node is considered lost, unless their data is on that node", "nodes")
            .Depends(Resources.Host);

    public static ProblemType TaskNodesUnavailable { get; } =
        Unplaced("the nodes are drained, paused or down. Activate one, or add a node", "activate");

    public static ProblemType TaskLacksResources { get; } =
        Unplaced($"lower the reservation, or [together!add a node][together?{ShareVolume}]", "resources scale");

    public static ProblemType TaskConstraintsUnmet { get; } = Unplaced("change the constraints, or label a node", "constraints nodes");

    public static ProblemType TaskAffinityUnmet { get; } =
        Unplaced("change x-orch.placement or the services that it names, or add a node", "file nodes");

    public static ProblemType TaskReplicaLimit { get; } =
        Unplaced($"scale down, or [together!add a node][together?{ShareVolume}]", "scale");

    public static ProblemType TaskPortTaken { get; } =
        Unplaced($"another task uses this port. Choose another one[together?, or {ShareVolume}]", "ports scale");

    public static ProblemType TaskPlatformUnsupported { get; } = Unplaced("the image is for another CPU architecture", "image")
        .Depends(Resources.None);

    public static ProblemType TaskPluginMissing { get; } = Unplaced("install the plugin on a node, or use another driver", "file nodes")
        .Depends(Resources.None);

    public static ProblemType TaskUnplaced { get; } = Unplaced("", "nodes");

    public static ProblemType TaskAwaitsService { get; } = OfTasks("", "file", Ps, 10);

    /// <summary>A victim may take its whole grace period.</summary>
    public static ProblemType TaskPreempts { get; } = Add(new(Notice, "service {name} waits for other tasks to make room", "{error}")
    {
        Command = Ps, Aspect = "room", Delay = TimeSpan.FromSeconds(30),
    });

    public static ProblemType TaskVolumeUnavailable { get; } = OfTasks("", "volumes", "orch volume ls", 10).Depends(VolumeNeeds);

    public static ProblemType TaskVolumeFailing { get; } = OfTasks("", "volumes", "orch volume ls", 10).Depends(VolumeNeeds);

    /// <summary>A copy may take any time.</summary>
    public static ProblemType TaskAwaitsCopy { get; } = Add(new(Notice, "service {name} waits for its data", "{error}")
    {
        Command = "orch volume ls", Remedies = "volumes", Aspect = "copy", Delay = TimeSpan.FromSeconds(10),
    });

    public static ProblemType PortsBlocked { get; } = Add(new(
        Critical, "service {name} is down", "no node can [routes!publish its ports][routes?open the proxy's ports for its routes]")
    {
        Advice = "stop the program that uses them, or [routes!publish other ports]"
            + "[routes?give the proxy other ports with \"orch swarm update\"]",
        Command = "[routes!orch node ls][routes?orch route ls]", Remedies = "[routes!ports] nodes",
        Delay = TimeSpan.FromSeconds(10), Needs = Resources.Port,
    });

    public static ProblemType UpdateFailed { get; } = Add(new(Warning, "the update of service {name} has failed", "it is paused: {error}")
    {
        Advice = "roll it back, or resume it if the cause is fixed",
        Command = "[alone?orch service rollback {name}][stack?orch stack rollback {stack}][rollback?" + Ps + "]",
        Remedies = "[alone?rollBack] resume", Aspect = "update", KeepsAdvice = true, Needs = Resources.Tasks,
    });

    public static ProblemType DeployFailed { get; } = Add(new(
        Warning, "the deploy of stack {name} has failed", "[rollback?it was rolled back][rollback!the stack was not updated]: {error}")
    {
        Advice = "fix the cause, and deploy again", Command = "[task?orch service logs {task}]", Remedies = "acknowledge", IsPast = true,
        Breaks = Resources.Deploy,
    });

    public static ProblemType PreviewRemovalStuck { get; } = Add(new(Warning, "preview {name} is not completely removed", "{error}")
    {
        Advice = "[down?bring the node back, or remove it from the cluster][down!fix the cause], and the removal continues automatically",
    });

    public static ProblemType PreviewSuspended { get; } = Add(new(
        Warning, "preview {name} does not expire", "the cluster was reset to an earlier state, so the data may belong to another stack")
    {
        Advice = "an admin resumes it with \"orch stack deploy --expire 7d {name}\", "
            + "or deletes it with \"orch stack rm --volumes {name}\"",
    });

    public static ProblemType UpdateRolledBack { get; } = Add(new(
        Warning, "the update of service {name} has failed", "it was rolled back: {error}")
    {
        Advice = "the service runs its previous version", Remedies = "versions acknowledge", Aspect = "update", IsPast = true,
        Needs = Resources.Deploy,
    });

    public static ProblemType UpdatesPaused { get; } = Add(new(Notice, "updates of service {name} are paused", "an operator paused them")
    {
        Command = "orch service resume {name}", Remedies = "resume", Aspect = "update",
    });

    public static ProblemType CanaryWaits { get; } = Add(new(Notice, "service {name} runs a canary", "the other tasks wait for it")
    {
        Command = "orch service promote {name}", Remedies = "promote rollBack", Aspect = "update",
    });

    public static ProblemType JobRunFailed { get; } = Add(new(Warning, "job {name} fails", "{error}")
    {
        Command = "orch service runs {name}", Remedies = "log run acknowledge", Aspect = TasksAspect, IsPast = true,
    });

    public static ProblemType JobRunsOverlap { get; } = Add(new(
        Warning, "job {name} does not finish", "no run has finished since {since}, although it was due twice or more")
    {
        Advice = "give the schedule a timeout, or a longer interval", Command = "orch service runs {name}", Remedies = "log file",
    });

    public static ProblemType JobScheduleStopped { get; } = Add(new(Warning, "job {name} does not run", "its schedule is stopped: {error}")
    {
        Remedies = "file run", Aspect = "schedule",
    });

    public static ProblemType AutoscalingBlocked { get; } = Add(new(Warning, "service {name} cannot be autoscaled", "{error}")
    {
        Remedies = "file nodes", Aspect = "autoscaling",
    });

    public static ProblemType RouteWithoutUsers { get; } =
        Route("it is not served, because secret {secret} has no line of the form NAME:HASH", "", "secrets");

    public static ProblemType RouteUserLockedOut { get; } = Add(new(Warning, "a user of route {name}{path} cannot log in", "{error}")
    {
        Advice = "create the user's line with \"htpasswd -nB NAME\"", Command = "orch route ls", Remedies = "secrets route",
    });

    public static ProblemType AddressRecordsFailing { get; } = Add(new(Warning, "the DNS records of {name} are not updated", "{error}")
    {
        Advice = "visitors may be sent to a node that is down. Check the provider and its secret, which are set with \"orch swarm update\"",
        Command = "orch route ls", Remedies = "route",
        Breaks = Resources.DnsProvider, Needs = Resources.DnsProvider,
    });

    public static ProblemType AddressRecordsNotAdopted { get; } = Add(new(
        Warning, "the DNS records of {name} are not updated", "they point to nodes, but the cluster did not create them")
    {
        Command = "orch swarm update --dns-records adopt", Remedies = "route",
        Breaks = Resources.DnsProvider, Needs = Resources.DnsProvider,
    });

    public static ProblemType AddressRecordsLackNode { get; } = Add(new(
        Warning, "the DNS records of {name} are missing a node", "no public address of node {node} is known")
    {
        Advice = "run \"orch node update --label-add orch.public-address=ADDRESS {node}\". ADDRESS may be a private address, "
            + "or \"none\" to leave the node out",
        Remedies = "route", Breaks = Resources.DnsProvider, Needs = Resources.DnsProvider,
    });

    public static ProblemType AddressRecordsForeign { get; } = Add(new(Warning, "the DNS records of {name} are not updated", "{error}")
    {
        Advice = "delete the name's records at the provider, and the cluster creates its own. If the name must point elsewhere, "
            + "for example to a load balancer, run \"orch problems silence {code} {name} --for 8760h\"",
        Remedies = "route",
    });

    public static ProblemType DashboardWithoutUsers { get; } = Route(
        "nobody can log in to the dashboard, because the cluster has no users", "run \"orch user create --role admin NAME\"", "");

    public static ProblemType RouteWithheld { get; } =
        Route("it is not served, because a label that may protect it is not understood", "", "file");

    public static ProblemType RouteWithoutAuthService { get; } = Route(
        "it is not served, because its forward authentication refers to {service}, which matches no service or several",
        "deploy that service, or give the route its full name", "file");

    public static ProblemType RouteInMaintenance { get; } = Add(new(
        Notice, "route {name}{path} is in maintenance", "its requests get 503 until the maintenance of stack {owner} is switched off")
    {
        Command = "orch stack maintenance off {owner}", Remedies = "route", Aspect = "",
    });

    public static ProblemType RouteUnreachable { get; } = Route("{error}", "", "file");

    public static ProblemType RoutePortUnknown { get; } = Route(
        "the program listens on [ports?the ports {ports}][ports!no TCP port below 32768 at 0.0.0.0]",
        "specify [ports?one][ports!its port] in the route", "routePort file").Depends(Resources.Listener);

    public static ProblemType RoutePortClosed { get; } = Route("the program {error}", "", "routePort file").Depends(Resources.Listener);

    public static ProblemType RouteWithoutProxy { get; } =
        Route("no node runs a proxy: none has the label {label}", "", "nodes");

    public static ProblemType RouteLabelIgnored { get; } = Add(new(
        Warning, "service {name} has [part!a label that is not understood][part?a route that depends on another stack's deployer]",
        "{error}")
    {
        Command = "[part!orch route ls --no-trunc]", Remedies = "file",
    });

    public static ProblemType CertificateMissing { get; } = Certificate(Critical, "{name} has no certificate");

    public static ProblemType CertificateExpired { get; } = Certificate(Critical, "the certificate of {name} has expired");

    public static ProblemType CertificateNotRenewed { get; } = Certificate(Warning, "the certificate of {name} is not renewed");

    /// <summary>The summary says what users notice. Exactly one of its arguments is set.</summary>
    private static ProblemType OfTasks(
        string advice, string remedies, string command = Ps, int delay = 0, [CallerMemberName] string code = "") => Add(
        new(
            Warning,
            "[job?job {name} fails][queued?some tasks of job {name} wait for room]"
            + "[down?service {name} is down][closed?service {name} does not respond]"
            + "[running?service {name} runs {running} of {desired} tasks][restarting?service {name} keeps failing]"
            + "[idle?service {name} failed before it was scaled to zero]",
            "[preemptor?{preemptor} has preempted it; ]{error}")
        {
            Advice = advice, Command = command, Aspect = TasksAspect, Delay = TimeSpan.FromSeconds(delay),
            Remedies = $"[updating?rollBack] {remedies} [updated?rollBack] [givenUp?restart] [idle?acknowledge]",
            Breaks = Resources.Tasks, Needs = ProgramNeeds,
        },
        code);

    private static ProblemType Unplaced(string advice, string remedies, [CallerMemberName] string code = "") =>
        OfTasks(advice, remedies, Ps, 10, code).Depends(Resources.Host);

    private static ProblemType Route(string message, string advice, string remedies, [CallerMemberName] string code = "") => Add(
        new(Critical, "route {name}{path} is not served", message)
        {
            Advice = advice, Command = "orch route ls", Remedies = $"{remedies} route", Aspect = "", Breaks = Resources.Routes,
        },
        code);

    private static ProblemType Certificate(ProblemSeverity severity, string summary, [CallerMemberName] string code = "") => Add(
        new(severity, summary, "{error}")
        {
            Advice = "[secret?it comes from a secret, so the cluster does not renew it]"
                + "[acme?the name must point to this cluster, and the certificate authority must reach it on port 80, "
                + "unless the route has challenge: dns]",
            Command = "orch route ls", Remedies = "[secret?certificate] route", Aspect = "",
        },
        code);
}
