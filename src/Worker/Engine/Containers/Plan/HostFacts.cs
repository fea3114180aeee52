using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Facts about the host that plans need.</summary>
public sealed record HostFacts
{
    public required int Cpus { get; init; }

    /// <summary>The machine's own name, for containers on the host's network.</summary>
    public required string Hostname { get; init; }

    /// <summary>The limits that the host can enforce.</summary>
    public CgroupSupport Limits { get; init; } = CgroupSupport.Everything;

    /// <summary>The parent of the containers' cgroups.</summary>
    public required string CgroupParent { get; init; }

    /// <summary>The kernel's version, on which rules of a seccomp profile can depend.</summary>
    public Version Kernel { get; init; } = new(0, 0);

    /// <summary>Whether the kernel uses AppArmor.</summary>
    public bool AppArmor { get; init; }

    /// <summary>The id ranges of containers; null: they use the host's ids.</summary>
    public UserRemap? Remap { get; init; }

    /// <summary>The log settings of containers that have none of their own.</summary>
    public LogConfig DefaultLog { get; init; } = new() { Type = LogPlan.Driver };

    /// <summary>Ulimits of containers that do not set their own.</summary>
    public IReadOnlyList<Ulimit> DefaultUlimits { get; init; } = [];

    /// <summary>Further settings of containers that do not have their own.</summary>
    public ContainerDefaults Defaults { get; init; } = new();

    /// <summary>Adds the ulimits that the container does not set. They are not recorded, so each start gets the present ones.</summary>
    internal HostConfig WithDefaultUlimits(HostConfig host) =>
        host with { Ulimits = [.. DefaultUlimits.Where(d => host.Ulimits.All(u => u.Name != d.Name)), .. host.Ulimits] };

    /// <summary>The id ranges of a container with these modes; null: it uses the host's ids.</summary>
    internal UserRemap? RemapOf(NamespaceModes modes) => modes.User == NamespaceModes.Host ? null : Remap;
}
