using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>
/// Parses the key <c>deploy</c>, and the older keys of the service itself that say the same, such as <c>mem_limit</c> and <c>scale</c>.
/// </summary>
internal static class DeployParser
{
    /// <returns>The service with everything that these keys set.</returns>
    internal static ComposeService Read(MapReader body, ComposeService service)
    {
        var restart = RestartParser.Short(body);
        var (memory, reservation, cpus, pids) = (body.Bytes("mem_limit"), body.Bytes("mem_reservation"), body.Cpus("cpus"),
            body.Integer("pids_limit"));
        var quota = Quota(body);
        var scale = body.Count("scale");
        var map = body.Map("deploy");
        var devices = ReservationParser.Gpus(body).ToList();
        var (limits, reservations) = map?.Map("resources") is { } resources ? Resources(resources, devices) : (null, null);
        limits = Fill(
            limits, new ResourceAmounts { MemoryBytes = memory ?? 0, NanoCpus = cpus ?? quota, Pids = pids is > 0 ? pids.Value : 0 });
        reservations = Fill(reservations, new ResourceAmounts { MemoryBytes = reservation ?? 0 });
        service = service with
        {
            Mode = Mode(map, scale),
            DeviceRequests = devices,
            ServiceLabels = map?.Labels("labels") ?? [],
            Resources = limits is null && reservations is null
                ? null
                : new ResourceRequirements { Limits = limits, Reservations = reservations },
            RestartPolicy = map?.Map("restart_policy") is { } policy ? RestartParser.Long(policy) : restart,
            Placement = PlacementParser.Read(body, map),
            UpdateConfig = map?.Map("update_config") is { } update ? Update(update) : null,
            RollbackConfig = map?.Map("rollback_config") is { } rollback ? Update(rollback) : null,
            EndpointMode = map?.OneOf("endpoint_mode", "vip", "dnsrr"),
        };
        foreach (var key in service.Mode.IsJob ? new[] { "update_config", "rollback_config" } : [])
            map?.Refuse(key, "cannot be set for a job: a changed job runs again as a whole");
        map?.Close();
        return service;
    }

    /// <summary>The limit that <c>cpu_quota</c> and <c>cpu_period</c> set, in billionths of a CPU; 0: none.</summary>
    private static long Quota(MapReader body)
    {
        const long KernelPeriod = 100_000;
        var period = body.Integer("cpu_period") is > 0 and var given ? given : KernelPeriod;
        return body.Integer("cpu_quota") is > 0 and var quota ? long.CreateSaturating(1e9 * quota / period) : 0;
    }

    private static ServiceMode Mode(MapReader? map, ulong? scale)
    {
        var mode = map?.OneOf("mode", "replicated", "global", "replicated-job", "global-job");
        var replicas = map?.Count("replicas") ?? scale;
        if (mode is "global" or "global-job" && replicas is not null)
            map!.Problems.Add(
                map.LocationOf("replicas") ?? map.At, $"{map.Subject}.replicas cannot be set in mode {mode}: every node runs one task");
        return mode switch
        {
            "global" => new ServiceMode { Global = new GlobalMode() },
            "global-job" => new ServiceMode { GlobalJob = new GlobalMode() },
            "replicated-job" =>
                new ServiceMode
                {
                    ReplicatedJob = new ReplicatedJobMode { MaxConcurrent = replicas ?? 1, TotalCompletions = replicas ?? 1 },
                },
            _ => new ServiceMode { Replicated = new ReplicatedMode { Replicas = replicas } },
        };
    }

    /// <param name="devices">Receives the reserved devices.</param>
    private static (ResourceAmounts? Limits, ResourceAmounts? Reservations) Resources(MapReader map, List<DeviceRequest> devices)
    {
        ResourceAmounts? limits = null, reservations = null;
        if (map.Map("limits") is { } max)
        {
            limits = new ResourceAmounts
            {
                NanoCpus = max.Cpus("cpus") ?? 0, MemoryBytes = max.Bytes("memory") ?? 0, Pids = max.Integer("pids") ?? 0,
            };
            max.Close();
        }
        if (map.Map("reservations") is { } min)
        {
            reservations = new ResourceAmounts
            {
                NanoCpus = min.Cpus("cpus") ?? 0, MemoryBytes = min.Bytes("memory") ?? 0,
                GenericResources = ReservationParser.GenericResources(min),
            };
            devices.AddRange(ReservationParser.Devices(min));
            min.Close();
        }
        map.Close();
        return (limits, reservations);
    }

    /// <summary>The amounts under <c>deploy</c>; each one that is missing there comes from the service's older keys.</summary>
    private static ResourceAmounts? Fill(ResourceAmounts? given, ResourceAmounts older)
    {
        var filled = new ResourceAmounts
        {
            NanoCpus = given is { NanoCpus: > 0 } ? given.NanoCpus : older.NanoCpus,
            MemoryBytes = given is { MemoryBytes: > 0 } ? given.MemoryBytes : older.MemoryBytes,
            Pids = given is { Pids: > 0 } ? given.Pids : older.Pids,
            GenericResources = given?.GenericResources ?? [],
        };
        return filled is { NanoCpus: 0, MemoryBytes: 0, Pids: 0, GenericResources.Count: 0 } ? null : filled;
    }

    private static UpdateConfig Update(MapReader map)
    {
        var update = new UpdateConfig
        {
            Parallelism = map.Count("parallelism") ?? 1,
            Delay = map.Duration("delay") ?? TimeSpan.Zero,
            FailureAction = map.OneOf("failure_action", "pause", "continue", "rollback"),
            Monitor = map.Duration("monitor") ?? TimeSpan.Zero,
            MaxFailureRatio = map.Ratio("max_failure_ratio") ?? 0,
            Order = map.OneOf("order", "stop-first", "start-first"),
        };
        map.Close();
        return update;
    }
}
