using System.Text.Json;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Server.Import;

/// <summary>A Swarm on the hosts a, b and c, and an orch cluster on the same machines.</summary>
internal sealed class DockerScene
{
    internal const string Machine = "x86_64";

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly List<JsonElement> services = [];
    private readonly List<ServiceTask> tasks = [];

    internal Dictionary<string, SourceHost> Hosts { get; } = Names.ToDictionary(
        name => name, name => new SourceHost { Id = $"swarm-{name}", Name = name, Address = $"address-{name}", Machine = Machine });

    internal TargetSnapshot Target { get; set; } = new() { DataPathPort = 4791, Nodes = [.. Names.Select(NodeNamed)] };

    internal List<Network> Networks { get; } = [];

    internal List<Secret> Secrets { get; } = [];

    internal Dictionary<string, string> Map { get; } = new(StringComparer.Ordinal);

    internal static Node NodeNamed(string name) => new()
    {
        Id = new($"orch-{name}"),
        Description = new() { Hostname = name, Platform = new() { Architecture = Machine, Os = "linux" } },
        Status = new() { State = NodeState.Ready, Addr = $"address-{name}" },
    };

    /// <summary>Adds a service of the stack that its name begins with.</summary>
    /// <param name="container">Members of its container, as JSON; so are the other three, each with a comma at its end.</param>
    internal DockerScene Service(string name, string container = "", string template = "", string spec = "", string service = "")
    {
        var mode = spec.Contains("\"Mode\"", StringComparison.Ordinal) ? "" : """ "Mode": {"Replicated": {"Replicas": 1} }, """;
        services.Add(JsonElement.Parse($$"""
            { {{service}} "ID": "{{name}}", "Spec": { {{spec}} {{mode}} "Name": "{{name}}",
              "Labels": {"com.docker.stack.namespace": "{{name.Split('_')[0]}}"},
              "TaskTemplate": { {{template}} "ContainerSpec": { {{container}} "Image": "app:1" } } } }
            """));
        return this;
    }

    /// <summary>Adds a task, and its container with this volume at /data.</summary>
    internal DockerScene Task(string service, int slot, string host, string? volume = null, TaskState state = TaskState.Running)
    {
        var id = $"container-{tasks.Count}";
        tasks.Add(new()
        {
            Id = new(id), Spec = new(), ServiceId = new(service), Slot = slot, NodeId = new(Hosts[host].Id),
            CreatedAt = DateTimeOffset.UnixEpoch.AddSeconds(tasks.Count), DesiredState = state.IsTerminal() ? TaskState.Shutdown : state,
            Status = new() { State = state, ContainerStatus = new() { ContainerId = id } },
        });
        return Container(id, host, volume, state.IsTerminal() ? ContainerRunState.Exited : ContainerRunState.Running);
    }

    internal DockerScene Container(string id, string host, string? volume, ContainerRunState state = ContainerRunState.Running)
    {
        var container = new ContainerSummary
        {
            Id = id, Names = [$"/{id}"], State = state, ImageId = "sha256:0123456789abcdef",
            Mounts = volume is null ? [] : [new() { Type = "volume", Name = volume, Destination = "/data", Rw = true }],
        };
        Hosts[host] = Hosts[host] with { Containers = [.. Hosts[host].Containers, container], Images = [new() { Id = container.ImageId }] };
        return volume is null ? this : Volume(host, new() { Name = volume });
    }

    internal DockerScene Volume(string host, Volume volume)
    {
        Hosts[host] = Hosts[host] with { Volumes = [.. Hosts[host].Volumes.Where(v => v.Name != volume.Name), volume] };
        return this;
    }

    internal SourceSnapshot Read(params string[] stacks) => SwarmSnapshotPlan.Build(
        new()
        {
            DataPathPort = 4789, Services = services, Tasks = tasks, Networks = Networks, Secrets = Secrets, Hosts = [.. Hosts.Values],
        },
        stacks);

    internal ImportSteps Plan(params string[] stacks)
    {
        var source = Read(stacks);
        return ImportPlan.Plan(source, Target, ImageTransferPlan.Locate(source), Map, Machine);
    }
}
