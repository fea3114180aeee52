using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Tasks that fail on their nodes, or find none.</summary>
internal static class TaskCases
{
    private const string Error = "the node's own words";

    private static readonly string Log = SimulatedLogs.LineOf("app_web");

    internal static IEnumerable<AdviceCase> OnNodes =>
    [
        Shows(TaskExited, Log, lab => lab.DeployAsync("web: {image: 'localhost:1/app', command: [sh, -c, exit 1]}")),
        Shows(TaskEnded, Log, lab => lab.RunAsync("service create --detach --name app_web localhost:1/app sh -c 'exit 0'")),
        Reported(TaskOutOfMemory, TaskState.Failed, Log),
        Reported(TaskUnhealthy, TaskState.Failed, Log),
        Reported(TaskFailed, TaskState.Failed, Log),
        Reported(TaskNeverHealthy, TaskState.Starting, Log),
        Reported(TaskNeverListens, TaskState.Starting, Log),
        Reported(TaskPlatformUnsupported, TaskState.Rejected, Error) with { Variant = "on its node" },
        Reported(TaskNodeOutOfMemory, TaskState.Failed, Error),
        Reported(TaskProgramMissing, TaskState.Failed, Error),
        Reported(TaskImageMissing, TaskState.Preparing, Error),
        Reported(TaskRejected, TaskState.Rejected, Error),
        Shows(TaskNotReady, Log, lab => FailAsync(lab, new() { State = TaskState.Starting, NotReady = true, Err = Error })),
        Listening(TaskNotListening, new() { Closed = ["80/tcp"], IsTotal = true }),
        Listening(TaskWrongPort, new() { Closed = ["80/tcp"], Open = ["81/tcp"], IsTotal = true }),
        Listening(TaskOnLocalhost, new() { Closed = ["80/tcp"], LocalOnly = ["80/tcp"], IsTotal = true }),
        Shows(TaskNotStarted, Log, async lab =>
        {
            await lab.DeployWebAsync();
            lab.Cluster.TaskFault = task => task.Status.State < TaskState.Running ? new() { State = TaskState.Starting } : null;
            await lab.DeployWebAsync("environment: [VERSION=2], deploy: {update_config: {order: stop-first}}");
        }),
        Ends(TaskStopped, async lab =>
        {
            await lab.DeployWebAsync();
            var stopped = lab.State.Tasks.Scan().Single().Id;
            lab.Cluster.TaskFault = task =>
                task.Id == stopped ? new() { State = TaskState.Running, NotReady = true, Err = Error, Cause = TaskStopped.Code } : null;
        }),
        Shows(TaskNodeDown, "host2", async lab =>
        {
            await lab.DeployWebAsync("deploy: {placement: {constraints: [node.hostname==host2]}, restart_policy: {condition: none}}");
            lab.Cluster.Hosts.Single(host => host.Id.Value == "host2").PowerOff();
        }),
        Shows(TaskPreempts, "waits for app_batch", async lab =>
        {
            const string Reserving =
                Sleeper + ", deploy: {placement: {constraints: [node.hostname==host2]}, resources: {reservations: {cpus: 3}}}";
            lab.Describe("host2", node => node with { Resources = new() { NanoCpus = 4_000_000_000 } });
            const string Batch = $"batch: {{{Reserving}, x-orch: {{priority: low}}}}";
            await lab.DeployAsync(Batch);
            lab.Cluster.StopsHang = true;
            await lab.DeployAsync($"{Batch}, web: {{{Reserving}}}");
        }),
        Shows(TaskAwaitsService, "waits for", lab =>
        {
            const string Database = $"db: {{{Sleeper}, healthcheck: {{test: [CMD, 'false']}}}}";
            return lab.DeployAsync($"{Database}, web: {{{Sleeper}, depends_on: {{db: {{condition: service_healthy}}}}}}");
        }),
    ];

    /// <summary>In a pipe, a table of tasks cuts their errors as Docker's does.</summary>
    internal static IEnumerable<AdviceCase> WithoutNodes =>
    [
        Unplaced(TaskLacksResources, "insufficien", "deploy: {resources: {reservations: {memory: 100g}}}"),
        Unplaced(TaskConstraintsUnmet, "scheduling", "deploy: {placement: {constraints: [node.labels.disk==ssd]}}"),
        Shows(TaskAffinityUnmet, "placement", lab =>
            lab.DeployAsync($"db: {{{Sleeper}, deploy: {{replicas: 0}}}}, web: {{{Sleeper}, x-orch: {{placement: {{with: [db]}}}}}}")),
        Unplaced(TaskReplicaLimit, "max replica", "deploy: {replicas: 4, placement: {max_replicas_per_node: 1}}"),
        Unplaced(TaskPortTaken, "host-mode", "deploy: {replicas: 4}, ports: [{target: 80, published: 8080, mode: host}]"),
        Shows(TaskPlatformUnsupported, "unsupported", lab =>
        {
            foreach (var host in lab.Cluster.Hosts)
                lab.Describe(host.Id.Value, node => node with { Platform = new() { Architecture = "x86_64", Os = "linux" } });
            return lab.DeployWebAsync("platform: linux/arm64");
        }),
        Shows(TaskPluginMissing, "missing plu", lab => lab.DeployWebAsync("volumes: ['data:/data']", "volumes: {data: {driver: nas}}")),
        Shows(TaskNodesUnavailable, "4 nodes not", async lab =>
        {
            foreach (var host in lab.Cluster.Hosts)
                await lab.RunAsync($"node update --availability pause {host.Id}");
            await lab.DeployWebAsync();
        }),
        Shows(TaskUnplaced, "no GlusterF", lab =>
        {
            foreach (var host in lab.Cluster.Hosts)
                lab.Describe(host.Id.Value, node => node with { HasGlusterFs = host.Id == lab.Cluster.Hosts[0].Id ? true : null });
            return lab.DeployWebAsync(
                "volumes: ['data:/data'], deploy: {mode: global}", "volumes: {data: {x-orch: {data: shared}}}");
        }),
    ];

    private static AdviceCase Reported(ProblemType cause, TaskState state, string pattern) =>
        Shows(cause, pattern, lab => FailAsync(lab, new() { State = state, Err = Error, Cause = cause.Code }));

    private static AdviceCase Listening(ProblemType type, PortMismatch ports) =>
        Shows(type, Log, lab => FailAsync(lab, new() { State = TaskState.Running, PortMismatch = ports }));

    private static AdviceCase Unplaced(ProblemType cause, string pattern, string keys) =>
        Shows(cause, pattern, lab => lab.DeployWebAsync(keys));

    private static Task FailAsync(AdviceLab lab, ServiceTaskStatus status)
    {
        lab.Cluster.TaskFault = _ => status;
        return lab.DeployWebAsync("ports: ['8080:80']");
    }
}
