using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Acceptance.WhatIf;

/// <summary>Stack files with random replicas, reservations, constraints, preferences, host ports and volumes.</summary>
internal static class RandomStack
{
    private const string Volumes =
        "volumes: {data: {}, copied: {x-orch: {copies: 1, every: 2s}}, member: {name: 'member-{{.Service.Name}}-{{.Task.Slot}}'}}";

    /// <param name="cpus">Those of one node. Reserved memory would be compared with what other tests leave free at the time.</param>
    internal static string Write(SeededRandom random, decimal cpus) =>
        $"services:\n{string.Concat(Enumerable.Range(1, 5).Select(number => $"  s{number}: {Service(random, cpus)}\n"))}{Volumes}\n";

    private static string Service(SeededRandom random, decimal cpus)
    {
        var any = 1 + random.Below(4);
        var (replicas, deploy, keys) = random.Below(10) switch
        {
            0 => (any, $"resources: {{reservations: {{cpus: '{cpus * 0.55m}'}}}}", ""),
            1 => (any, $"resources: {{reservations: {{cpus: '{cpus * 0.3m}'}}}}", ""),
            2 => (any, $"placement: {{constraints: [node.labels.zone==z{random.Below(2)}], max_replicas_per_node: 2}}", ""),
            3 => (any, "placement: {preferences: [spread: node.labels.zone]}", ""),
            4 => (any, "", "ports: [{target: 80, published: 9000, mode: host}], healthcheck: {test: [CMD, 'true'], interval: 1s}"),
            5 => (1, "", "volumes: ['data:/data']"),
            6 => (1, "", "volumes: ['copied:/data']"),
            7 => (3, "", "volumes: ['member:/data']"),
            8 => (any, "restart_policy: {condition: none}", ""),
            _ => (any, "", ""),
        };

        // A volume that no task has written is no data, and the prediction does not list it.
        return "{image: busybox, command: [sh, -c, 'touch /data/row; exec sleep 1d'], stop_signal: SIGKILL, "
            + $"deploy: {{replicas: {replicas}, {deploy}}}, {keys}}}";
    }
}
