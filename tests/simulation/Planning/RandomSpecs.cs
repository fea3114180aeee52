using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Tests.Simulation.Planning;

/// <summary>
/// Specs that use every setting that a plan reads, with so few values that services compete for nodes, ports and addresses.
/// </summary>
internal sealed class RandomSpecs(SeededRandom random)
{
    internal const int Names = 5;

    internal ServiceSpec Create(string name)
    {
        var mode = random.Below(10) switch
        {
            0 or 1 => new ServiceMode { Global = new() },
            2 => new() { GlobalJob = new() },
            3 => new() { ReplicatedJob = new() },
            _ => new() { Replicated = new() },
        };
        var spec = Scale(new() { Name = name, Mode = mode, TaskTemplate = new() { ContainerSpec = new() { Image = "web:0" } } });
        for (var changes = random.Below(7); changes > 0; changes--)
            spec = Change(spec);
        return spec;
    }

    internal ServiceSpec Change(ServiceSpec spec) => random.Below(17) switch
    {
        0 or 1 => Scale(spec),
        7 when spec.Mode.Replicated is not null && random.Chance(60) =>
            spec with { Orch = (spec.Orch ?? new()) with { Autoscale = random.Chance(80) ? Autoscale() : null } },
        2 => spec with { UpdateConfig = Rollout(), RollbackConfig = random.Chance(50) ? Rollout() : null },
        3 => spec with { EndpointSpec = new() { Mode = random.Chance(20) ? "dnsrr" : null, Ports = random.Chance(75) ? [Port()] : [] } },
        4 => spec with { Orch = (spec.Orch ?? new()) with { DependsOn = random.Chance(85) ? [Dependency()] : [] } },
        6 when !spec.Mode.IsJob => spec with { Orch = (spec.Orch ?? new()) with { Canary = random.Chance(80) ? Canary() : null } },
        14 when !spec.Mode.IsJob => spec with { Orch = (spec.Orch ?? new()) with { StableAddresses = random.Chance(80) } },
        15 when !spec.Mode.IsJob => spec with { TaskTemplate = AsMember(spec.TaskTemplate) },
        16 when !spec.Mode.IsJob => spec with { Orch = (spec.Orch ?? new()) with { Routes = random.Chance(75) ? [Route()] : [] } },
        6 or 14 or 15 => spec with { Orch = (spec.Orch ?? new()) with { Schedule = random.Chance(85) ? Schedule() : null } },
        5 => spec with { Labels = new Dictionary<string, string> { ["n"] = $"{random.Below(9)}" } },
        _ => spec with { TaskTemplate = Change(spec.TaskTemplate) },
    };

    internal T Pick<T>(params IReadOnlyList<T> items) => items[random.Below(items.Count)];

    private TaskSpec Change(TaskSpec task) => random.Below(8) switch
    {
        0 => task with { Resources = new() { Reservations = new() { MemoryBytes = random.Below(4) * (256L << 20) } } },
        1 => task with
        {
            Placement = new()
            {
                Constraints = random.Chance(60) ? [Pick("node.labels.zone==0", "node.labels.zone!=1", "node.role==worker")] : [],
                Preferences = random.Chance(30) ? [new() { Spread = new() { SpreadDescriptor = "node.labels.zone" } }] : [],
                MaxReplicas = (ulong)random.Below(3),
            },
        },
        2 => task with
        {
            RestartPolicy = new()
            {
                Condition = Pick(RestartCondition.Any, RestartCondition.OnFailure, RestartCondition.None),
                Delay = Seconds(6), MaxAttempts = (ulong)random.Below(3), Window = Seconds(40),
            },
        },
        6 when random.Chance(70) => task with { ContainerSpec = task.ContainerSpec! with { Orch = new() { Placement = Affinity() } } },
        3 or 4 => task with { Networks = random.Chance(80) ? [new() { Target = $"net-{random.Below(2)}" }] : [] },
        5 => task with
        {
            ContainerSpec =
                task.ContainerSpec! with { Mounts = random.Chance(70) ? [new() { Type = "volume", Source = "v", Target = "/v" }] : [] },
        },
        _ => task with { ContainerSpec = task.ContainerSpec! with { Image = $"web:{random.Below(4)}" } },
    };

    /// <summary>Admission is not asked here, so several slots and services can want one fixed address.</summary>
    private TaskSpec AsMember(TaskSpec task) => random.Below(3) switch
    {
        0 => task with { ContainerSpec = task.ContainerSpec! with { Hostname = "m-{{.Task.Slot}}" } },
        1 => task with { ContainerSpec = task.ContainerSpec! with { Orch = new() { Readiness = new() { Test = ["CMD", "ready"] } } } },
        _ => task with
        {
            Networks =
            [
                new() { Target = "net-1", DriverOpts = new Dictionary<string, string> { [KeptAddresses.FixedOption] = "192.168.0.4" } },
            ],
        },
    };

    private ServiceSpec Scale(ServiceSpec spec) => spec.Mode.IsGlobal ? spec : spec with
    {
        Mode = spec.Mode.IsJob
            ? new() { ReplicatedJob = new() { MaxConcurrent = 1 + (ulong)random.Below(3), TotalCompletions = (ulong)random.Below(6) } }
            : new() { Replicated = new() { Replicas = (ulong)random.Below(7) } },
    };

    private UpdateConfig Rollout() => new()
    {
        Parallelism = (ulong)random.Below(3), Delay = Seconds(3), Monitor = Seconds(8), MaxFailureRatio = Pick(0, 0.4),
        FailureAction = Pick("pause", "continue", "rollback"), Order = Pick(null, "start-first", "start-first", "stop-first"),
    };

    private AutoscaleConfig Autoscale() => new() { Min = (ulong)random.Below(2), Max = 1 + (ulong)random.Below(6), Cpu = 70 };

    private ServiceAffinity? Affinity() => random.Below(5) switch
    {
        0 => null,
        1 or 2 => new() { With = [$"s{random.Below(Names)}"] },
        _ => new() { Apart = [$"s{random.Below(Names)}"] },
    };

    private CanaryConfig Canary() => new() { Replicas = 1 + (ulong)random.Below(2), For = Seconds(4) };

    private JobSchedule Schedule() => new()
    {
        Cron = Pick("* * * * *", "*/2 * * * *"), Zone = random.Chance(5) ? "Nowhere" : null, Overlap = Pick(Enum.GetValues<RunOverlap>()),
        Deadline = Pick(TimeSpan.Zero, Seconds(30)), Timeout = Pick(TimeSpan.Zero, Seconds(150)), History = 1 + random.Below(3),
    };

    private PortConfig Port() => random.Chance(50)
        ? new() { TargetPort = 80, PublishedPort = 9000, PublishMode = "host" }
        : new() { TargetPort = Pick(80, 81), PublishedPort = Pick(0, 8000, 8000) };

    private HttpRoute Route() => new() { Host = Pick("a.test", "b.test", "c.test"), Redirect = random.Chance(25) ? "d.test" : null };

    private ServiceDependency Dependency() => new()
    {
        Service = $"s{random.Below(Names)}",
        Condition = Pick(DependencyCondition.Started, DependencyCondition.Healthy, DependencyCondition.Completed),
        Restart = random.Chance(40),
        Optional = random.Chance(40),
    };

    private TimeSpan Seconds(int below) => TimeSpan.FromSeconds(random.Below(below));
}
