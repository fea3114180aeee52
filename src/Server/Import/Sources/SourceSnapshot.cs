using System.Collections.Frozen;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import.Sources;

/// <summary>A Swarm or a Compose project in the terms of orch's model. Services refer to other objects by name.</summary>
internal sealed record SourceSnapshot
{
    /// <summary>Null for a Swarm.</summary>
    public string? Project { get; init; }

    /// <summary>The UDP port of the Swarm's tunnels; 0 without a Swarm.</summary>
    public uint DataPathPort { get; init; }

    public IReadOnlyList<SourceHost> Hosts { get; init; } = [];
    public IReadOnlyList<SourceService> Services { get; init; } = [];
    public IReadOnlyList<NetworkCreateRequest> Networks { get; init; } = [];

    /// <summary>Those of a Swarm have no data.</summary>
    public IReadOnlyList<SecretSpec> Secrets { get; init; } = [];

    public IReadOnlyList<ConfigSpec> Configs { get; init; } = [];
    public IReadOnlyList<SourceWorkload> Workloads { get; init; } = [];
    public IReadOnlyList<string> Differences { get; init; } = [];
    public IReadOnlyList<string> Problems { get; init; } = [];

    internal SourceHost Host(string id) => Hosts.First(host => host.Id == id);

    /// <summary>Null if the task's host was not read, or has removed the container.</summary>
    internal ContainerSummary? ContainerOf(SourceTask task) => Host(task.Host).Containers.FirstOrDefault(c => c.Id == task.ContainerId);
}

/// <summary>A host that runs Docker.</summary>
internal sealed record SourceHost
{
    /// <summary>The id of its node in the Swarm.</summary>
    public required string Id { get; init; }

    public required string Name { get; init; }
    public string Address { get; init; } = "";

    /// <summary>As <c>uname -m</c> names it.</summary>
    public string Machine { get; init; } = "";

    public bool IsReady { get; init; } = true;
    public NodeAvailability Availability { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init; } = FrozenDictionary<string, string>.Empty;

    /// <summary>The reason why its containers, volumes and images are unknown; null if they were read.</summary>
    public string? Problem { get; init; }

    public IReadOnlyList<ContainerSummary> Containers { get; init; } = [];
    public IReadOnlyList<Volume> Volumes { get; init; } = [];
    public IReadOnlyList<ImageSummary> Images { get; init; } = [];
}

/// <summary>A service of a Swarm or of a Compose project.</summary>
/// <param name="Tasks">For each slot, the task that runs, or else the last one that had a container.</param>
internal sealed record SourceService(ServiceSpec Spec, IReadOnlyList<SourceTask> Tasks)
{
    /// <summary>Its tasks have ended for good. It is not created, because that would run them again. Its volumes are copied.</summary>
    public bool IsFinished { get; init; }

    internal string Name => Spec.Name;

    internal IReadOnlyList<Mount> Mounts => Spec.TaskTemplate.ContainerSpec?.Mounts ?? [];

    internal string Image => Spec.TaskTemplate.ContainerSpec?.Image ?? "";

    internal bool IsRunning => Tasks.Any(task => task.IsRunning);
}

/// <summary>A container of a service.</summary>
/// <param name="Slot">0 for a global service.</param>
internal sealed record SourceTask(int Slot, string Host, string ContainerId, bool IsRunning);

/// <summary>A service of a Swarm or a container of a Compose project, with all that is needed to start it again after its stop.</summary>
/// <param name="Original">The JSON of the service's spec, or of the container's restart policy. Null: it does not run.</param>
/// <param name="Hosts">The hosts of a replicated service's slots, in order, if it has data on them.</param>
internal sealed record SourceWorkload(string Id, string Name, string? Original, IReadOnlyList<string> Hosts)
{
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = Hosts ?? [];
}
