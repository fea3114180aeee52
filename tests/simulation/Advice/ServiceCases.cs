using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Updates, deploys, jobs and migrations that do not go as they should.</summary>
internal static class ServiceCases
{
    private const string Broken = "image: 'localhost:1/app', command: [sh, -c, exit 1]";
    private const string Pauses = "deploy: {update_config: {failure_action: pause}}";
    private const string Migration = "x-orch: {run: before-deploy}";
    private const string Job = "deploy: {mode: replicated-job}, x-orch: {schedule: '* * * * *'}";

    internal static IEnumerable<AdviceCase> OfUpdates =>
    [
        Ends(UpdateFailed, async lab =>
        {
            await lab.DeployWebAsync();
            await lab.DeployAsync($"web: {{{Broken}, {Pauses}}}");
        }),
        Ends(UpdateFailed, async lab =>
        {
            await lab.DeployAsync($"web: {{{Sleeper}}}, worker: {{{Sleeper}}}");
            await lab.DeployAsync($"web: {{{Broken}, {Pauses}}}, worker: {{{Sleeper}, user: a}}");
        }) with { Variant = "of a stack" },
        Ends(UpdateRolledBack, async lab =>
        {
            await lab.DeployWebAsync();
            await lab.RunAsync("service update --detach --update-failure-action rollback --args false app_web");
        }),
        Ends(UpdatesPaused, async lab =>
        {
            await lab.DeployWebAsync("deploy: {replicas: 2}");
            await lab.RunAsync("service pause app_web");
            await lab.RunAsync("service update --detach --user a app_web");
        }),
        Ends(StackStopped, async lab =>
        {
            await lab.DeployWebAsync();
            await lab.RunAsync("stack stop app");
        }),
        Ends(CanaryWaits, async lab =>
        {
            await lab.DeployWebAsync("deploy: {replicas: 2}, x-orch: {canary: {replicas: 1}}");
            await lab.DeployWebAsync("deploy: {replicas: 2}, x-orch: {canary: {replicas: 1}}, user: a");
        }),
        Shows(ServiceStalled, "Starting", lab => lab.DeployWebAsync("healthcheck: {test: [CMD, 'false']}")),
        Shows(ServiceWithoutNode, "host2 +Ready", lab =>
            lab.DeployWebAsync("deploy: {mode: global, placement: {constraints: [node.labels.disk==ssd]}}")),
        Ends(ServiceAwaitsRemoval, async lab =>
        {
            await lab.DeployWebAsync();
            await lab.DeployAsync($"site: {{{Broken}, healthcheck: {{test: [CMD, 'false']}}}}", flags: "--prune");
        }),
        Shows(PortsBlocked, "PortConflict", async lab =>
        {
            await lab.DeployWebAsync("ports: ['8080:80']");
            lab.Cluster.Hosts.ForEach(host => lab.Raise(host.Id.Value, ConditionTypes.PortConflict, "8080/tcp"));
        }),
        new(new(RequestsFailing, "restart") { Shows = "app_db +1/1 running" }, async lab =>
        {
            lab.Cluster.TaskFault = task =>
                task is { ServiceName: "app_db", Spec.ForceUpdate: 0 } ? new() { State = TaskState.Complete } : null;
            await lab.DeployAsync($"web: {{{Sleeper}, environment: [HOST=db]}}, db: {{{Sleeper}, restart: on-failure}}");
            lab.Apply(new SetFailingRequests(lab.State.ServiceIndex.Named("app_web")!.Id, new(lab.Now, 100, null)) { At = lab.Now });
        }),
    ];

    internal static IEnumerable<AdviceCase> OfJobs =>
    [
        Shows(JobRunFailed, "non-zero exit", lab => lab.DeployAsync($"report: {{{Broken}, {Job}}}")),
        Shows(JobRunsOverlap, "(?i)skipped", lab => lab.DeployAsync($"report: {{{Sleeper}, {Job}}}")),
        Shows(DeployFailed, SimulatedLogs.LineOf("app_migrate"), lab => lab.DeployAsync($"migrate: {{{Broken}, {Migration}}}")),
        Shows(MigrationLasts, SimulatedLogs.LineOf("app_migrate"), lab => lab.DeployAsync($"migrate: {{{Sleeper}, {Migration}}}")),
        new(new(MigrationLasts, "--cancel"), lab => lab.DeployAsync($"migrate: {{{Sleeper}, {Migration}}}")),
        Shows(MigrationStopped, SimulatedLogs.LineOf("app_migrate"), async lab =>
        {
            await lab.DeployAsync(
                "migrate: {image: 'localhost:1/app', command: [sh, -c, exit 0], restart: 'no'}, "
                + $"web: {{{Sleeper}, depends_on: {{migrate: {{condition: service_completed_successfully}}}}}}");
            lab.Cluster.TaskFault = _ => new() { State = TaskState.Running };
            await lab.RunAsync("service restart --detach app_migrate");
            await lab.PassAsync(10);
            await lab.RunAsync("service run --cancel app_migrate");
        }),
        Ends(MigrationOutdated, async lab =>
        {
            await lab.CreateSecretAsync("key", "test");
            await lab.DeployAsync(
                $"db: {{{Sleeper}, volumes: ['data:/app/data']}}, "
                + $"migrate: {{image: 'localhost:1/app', command: [sh, -c, exit 0], depends_on: [db], {Migration}}}",
                VolumeCases.Declare(VolumeCases.Backup));
            lab.Cluster.Copies.BackUp(Volume);
            lab.Apply(new RestoreVolume(Volume, "restore", "latest", Node: null, From: null) { At = lab.Now });
        }),
    ];

    /// <summary>A deploy without a terminal takes these things away without a question.</summary>
    internal static IEnumerable<AdviceCase> OfLosses =>
    [
        Ends(HostRemoved, async lab =>
        {
            await lab.DeployWebAsync("x-orch: {routes: [{host: shop.example, tls: false, port: 80}]}");
            await lab.DeployWebAsync();
        }),
        Ends(VolumeUnmounted, async lab =>
        {
            await VolumeCases.DeployAsync(lab, "data: follow");
            await lab.DeployAsync($"web: {{{Sleeper}}}", flags: "--prune");
        }),
        Ends(ReplicasReset, async lab =>
        {
            await lab.DeployWebAsync("deploy: {replicas: 1}");
            await lab.RunAsync("service scale --detach app_web=3");
            await lab.DeployWebAsync("deploy: {replicas: 1}");
        }),
        Ends(DataLeftBehind, async lab =>
        {
            foreach (var path in new[] { "/srv/old", "/srv/new" })
            {
                await File.WriteAllTextAsync($"{Directory.CreateDirectory(lab.Cluster.Hosts[1].Top + path).FullName}/row", path);
                await lab.DeployWebAsync($"volumes: ['{path}:/app/data']");
            }
        }),
    ];
}
