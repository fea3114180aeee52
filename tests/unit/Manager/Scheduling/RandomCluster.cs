using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Scheduling;

/// <summary>Makes a state from a seed, with everything that the scheduler reads.</summary>
internal sealed class RandomCluster(int seed)
{
    private static readonly Network[] Networks =
    [
        new() { Id = new("plain"), Name = "plain", Ipam = new() { Config = [new() { Subnet = "10.0.1.0/24" }] } },
        new()
        {
            Id = new("wide"), Name = "wide",
            Ipam = new() { Config = [new() { Subnet = "10.0.2.0/24" }, new() { Subnet = "10.0.3.0/24" }] },
        },
        new()
        {
            Id = new("sealed"), Name = "sealed", Ipam = new() { Config = [new() { Subnet = "10.0.4.0/24" }] },
            Options = new Dictionary<string, string> { ["encrypted"] = "true" },
        },
    ];

    private readonly SeededRandom random = new((ulong)seed);

    internal ClusterState Build()
    {
        // Some clusters need several levels of the heap. Tasks may name a node that has been removed.
        var nodes = Enumerable.Range(0, 1 + random.Below(seed % 25 == 0 ? 600 : 25)).Select(CreateNode).ToList();
        var services = Enumerable.Range(0, (1 + random.Below(6))).Select(CreateService).ToList();
        return ClusterState.Empty with
        {
            Swarm = new() { Id = "swarm" },
            Nodes = nodes.Where(_ => !OneIn(15)).Aggregate(BTreeMap<NodeId, Node>.Empty, (map, n) => map.SetItem(n.Id, n)),
            Networks = Networks.Aggregate(BTreeMap<NetworkId, Network>.Empty, (map, n) => map.SetItem(n.Id, n)),
            Services = services.Aggregate(BTreeMap<ServiceId, Service>.Empty, (map, s) => map.SetItem(s.Id, s)),
            Tasks = TaskTable.Empty.SetItems(services.SelectMany(service => CreateTasks(service, nodes))),
        };
    }

    private bool OneIn(int count) => random.Below(count) == 0;

    private T Pick<T>(params IReadOnlyList<T> values) => values[random.Below(values.Count)];

    private List<T> Some<T>(int oneIn, params T[] values) => [.. values.Where(_ => OneIn(oneIn)).OrderBy(_ => random.Below(int.MaxValue))];

    private Node CreateNode(int number) => new()
    {
        Id = new($"{random.Below(int.MaxValue):x}-{number}"),
        Spec = new()
        {
            Role = OneIn(4) ? NodeRole.Manager : NodeRole.Worker,
            Availability = OneIn(10) ? Pick(NodeAvailability.Drain, NodeAvailability.Pause) : NodeAvailability.Active,
            Labels = ((string[])["zone", "rack"]).Where(_ => !OneIn(5)).ToDictionary(key => key, _ => Pick("a", "A", "b", "c", "")),
        },
        Status = new()
        {
            State = OneIn(10) ? NodeState.Down : NodeState.Ready, SilentSince = Scene.Start, Addr = $"192.0.2.{number % 250}",
        },
        Description = OneIn(30) ? null : new()
        {
            Hostname = $"host-{number}",
            Engine = new()
            {
                EngineVersion = Release.Version,
                Plugins = Some(2, new PluginDescription { Type = PluginDescription.Volume, Name = "disks" }),
            },
            Platform = new() { Os = "linux", Architecture = Pick("x86_64", "aarch64") },
            Resources = new() { NanoCpus = random.Below(9) * 1_000_000_000L, MemoryBytes = (long)random.Below(9) << 30 },
            TunnelKey = OneIn(3) ? null : "key",
            UsedRanges = Some<UsedRange>(6, new() { Subnet = "10.0.0.0/22" }, new() { Subnet = "10.0.3.128/25" }),
        },
    };

    private Service CreateService(int number) => new()
    {
        Id = new($"service-{number}"),
        Spec = new() { Name = $"service-{number}", TaskTemplate = CreateTemplate() },
    };

    private TaskSpec CreateTemplate() => new()
    {
        ContainerSpec = new()
        {
            Mounts = Some<Mount>(5, new() { Type = "volume", Source = "data" },
                new() { Type = "volume", Source = "far", VolumeOptions = new() { DriverConfig = new() { Name = "disks" } } }),
        },
        Resources = OneIn(2) ? null : new()
        {
            Reservations = new() { NanoCpus = random.Below(3) * 1_000_000_000L, MemoryBytes = (long)random.Below(3) << 30 },
        },
        Placement = OneIn(5) ? null : new()
        {
            Constraints = OneIn(30) ? ["nonsense"] : Some(
                7, "node.labels.zone==a", "node.labels.zone!=b", "node.role==worker", "node.ip==192.0.2.0/29", "node.hostname!=host-1"),
            Preferences = Some(4, "node.labels.zone", "NODE.LABELS.zone", "node.labels.rack", "node.role", "node.id", "nonsense", null)
                .ConvertAll(key => new PlacementPreference { Spread = key is null ? null : new() { SpreadDescriptor = key } }),
            MaxReplicas = OneIn(3) ? (ulong)random.Below(4) : 0,
            Platforms = Some<Platform>(6, new() { Os = "linux", Architecture = "amd64" }, new() { Architecture = "arm64" }),
        },
    };

    /// <summary>A service has tasks of two templates, as during an update, and a slot may have several tasks.</summary>
    private IEnumerable<ServiceTask> CreateTasks(Service service, List<Node> nodes)
    {
        var (isGlobal, ages, former) = (OneIn(5), Pick(1, 1, 4), CreateTemplate());
        var networks = Some(4, Networks);
        var ports = Some<PortConfig>(8, new() { PublishedPort = 80 }, new() { PublishedPort = 80, HostIp = "192.0.2.1" },
            new() { PublishedPort = 80, HostIp = "192.0.2.2" }, new() { PublishedPort = 80, Protocol = "udp" });
        for (var left = random.Below(60); left > 0; left--)
        {
            var state = OneIn(2) ? TaskState.Pending : Pick(TaskState.Assigned, TaskState.Running, TaskState.Running, TaskState.Failed);
            yield return new()
            {
                Id = new($"{random.Below(int.MaxValue):x}-{service.Id}-{left}"),
                ServiceId = service.Id,
                Spec = OneIn(10) ? former : service.Spec.TaskTemplate,
                CreatedAt = Scene.Start.AddSeconds(random.Below(ages)),
                Slot = isGlobal ? 0 : (1 + random.Below(29)),
                NodeId = isGlobal || state > TaskState.Pending ? Pick<Node>(nodes).Id : default,
                DesiredState = OneIn(6) ? TaskState.Shutdown : TaskState.Running,
                Status = new() { State = state, Err = OneIn(4) ? "no suitable node" : null },
                RunningSince = state >= TaskState.Running ? Scene.Start : null,
                HostPorts = OneIn(15) ? [] : [.. ports],
                NetworksAttachments = networks.ConvertAll(n => new NetworkAttachment
                {
                    NetworkId = n.Id, Addresses = [Pick(n.Ipam.Config).Subnet!.Replace("0/", $"{left}/", StringComparison.Ordinal)],
                }),
            };
        }
    }
}
