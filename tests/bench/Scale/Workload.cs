using System.Numerics;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>A service as the benchmark wants it.</summary>
/// <param name="Replicas">Null: a global service.</param>
internal sealed record WantedService(string Name, int? Replicas)
{
    /// <summary>Counts the updates of the task template. Tasks carry it as <c>ForceUpdate</c>.</summary>
    internal ulong Revision { get; init; }

    internal bool StartsFirst { get; init; }

    /// <summary>Whether it has an overlay network, which has the service's name.</summary>
    internal bool HasNetwork { get; init; }

    internal int? Port { get; init; }

    /// <summary>Between its replicas and twice as many, with a target of half a CPU.</summary>
    internal bool IsAutoscaled { get; init; }

    internal JsonObject ToSpec() => new()
    {
        [nameof(Name)] = Name,
        ["Labels"] = new JsonObject { ["team"] = "shop" },
        ["TaskTemplate"] = new JsonObject
        {
            ["ContainerSpec"] = new JsonObject
            {
                // With a digest, so that no manager asks a registry for one.
                ["Image"] = $"registry.invalid/shop/{Name}:1.{Revision}@sha256:{Revision:x64}",
                ["Env"] = new JsonArray("LOG_LEVEL=info", $"REVISION={Revision}"),
            },
            ["Networks"] = HasNetwork ? new JsonArray(new JsonObject { ["Target"] = Name }) : null,
            ["RestartPolicy"] = new JsonObject { ["Condition"] = "any", ["Delay"] = 1_000_000_000 },
            ["ForceUpdate"] = Revision,
        },
        ["Mode"] = Replicas is null
            ? new JsonObject { ["Global"] = new JsonObject() }
            : new JsonObject { ["Replicated"] = new JsonObject { [nameof(Replicas)] = Replicas } },
        ["Orch"] = !IsAutoscaled ? null : new JsonObject
        {
            ["Autoscale"] = new JsonObject { ["Min"] = Replicas, ["Max"] = Math.Min(100_000, 2 * (Replicas ?? 1)), ["Cpu"] = 50 },
        },
        ["UpdateConfig"] = new JsonObject
        {
            ["Parallelism"] = 1 + ((Replicas ?? 500) / 5), ["Order"] = StartsFirst ? "start-first" : "stop-first",
            ["FailureAction"] = "continue", ["Monitor"] = 1_000_000_000,
        },
        ["EndpointSpec"] = Port is null ? null : new JsonObject
        {
            ["Ports"] = new JsonArray(new JsonObject { ["TargetPort"] = 80, ["PublishedPort"] = Port }),
        },
    };
}

/// <summary>Creates numbered services, of which the given shares have a network and a port.</summary>
internal sealed class Workload(LoopbackManagers managers, double networked, double published)
{
    private int services;
    private int networks;
    private int ports;
    private int scaled;

    /// <summary>The first address that no network has, from 10.128.0.0 on.</summary>
    private uint free = 0x0a800000;

    internal double Autoscaled { get; init; }

    /// <param name="maxReplicas">The size up to which the service may be scaled later.</param>
    internal async Task<WantedService> CreateAsync(int replicas, int maxReplicas)
    {
        var service = new WantedService($"app{++services}", replicas) { StartsFirst = services % 2 == 0 };
        if (scaled < services * Autoscaled)
            (service, scaled) = (service with { IsAutoscaled = true }, scaled + 1);
        if (ports < services * published)
            service = service with { Port = 2000 + ports++ };
        if (service.Port is not null || networks < services * networked)
        {
            networks++;
            service = service with { HasNetwork = true };
            await managers.Api.PostAsync("networks/create", new JsonObject
            {
                ["Name"] = service.Name, ["Driver"] = "overlay",
                ["IPAM"] = new JsonObject { ["Config"] = new JsonArray(new JsonObject { ["Subnet"] = TakeSubnet(maxReplicas) }) },
            });
        }

        await managers.Api.PostAsync("services/create", service.ToSpec());
        return service;
    }

    /// <summary>Creates jobs whose times are 6 to 18 hours away. The simulated agents would never complete a run.</summary>
    internal Task CreateSchedulesAsync(int count, CancellationToken stop) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = stop }, async (number, cancel) =>
        {
            var time = TimeProvider.System.GetUtcNow().AddHours(6).AddMinutes(number % 720);
            var spec = new WantedService($"job{number}", 1).ToSpec();
            spec.Remove("UpdateConfig");
            spec["Mode"] = new JsonObject { ["ReplicatedJob"] = new JsonObject() };
            spec["Orch"] = new JsonObject { ["Schedule"] = new JsonObject { ["Cron"] = $"{time.Minute} {time.Hour} * * *" } };
            await managers.Api.PostAsync("services/create", spec).WaitAsync(cancel);
        });

    /// <summary>A subnet with two addresses for each replica, since a task and its replacement may both have one.</summary>
    private string TakeSubnet(int replicas)
    {
        var size = BitOperations.RoundUpToPowerOf2((uint)(2 * replicas) + 16);
        var first = (free + size - 1) / size * size;
        free = first + size;
        return $"{first >> 24}.{(first >> 16) & 255}.{(first >> 8) & 255}.{first & 255}/{32 - BitOperations.Log2(size)}";
    }
}
