using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers.Cdi;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Engine;

/// <summary>The engine's settings that can change while it runs.</summary>
public sealed record EngineSettings
{
    /// <summary>Whether the daemon logs debug messages, which <c>info</c> shows.</summary>
    public bool Debug { get; init; }

    /// <summary>The engine's labels, each <c>key=value</c>, for <c>info</c> and for placement by <c>engine.labels</c>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Mirrors, insecure registries, certificate folders, and the limits of transfers.</summary>
    public RegistryOptions Registries { get; init; } = new();

    public ReloadableDefaults ContainerDefaults { get; init; } = new();

    /// <summary>The limits of the build cache. All 0: they follow the size of the disk. Null: only a prune removes entries.</summary>
    public CacheLimits? BuildCache { get; init; } = new CacheLimits();

    /// <summary>Null: the host removes nothing when its disk fills.</summary>
    public CleanupMarks? Cleanup { get; init; } = new();

    public LogRetention TaskLogs { get; init; } = new();

    /// <summary>The resources that the node offers beside the devices of its CDI files.</summary>
    public IReadOnlyList<GenericResource> GenericResources { get; init; } = [];

    /// <summary>All units that the scheduler counts on this node.</summary>
    internal IReadOnlyList<GenericResource> Offered(CdiRegistry cdi) => [.. GenericResources, .. cdi.Read().Units];

    internal IReadOnlyDictionary<string, string> LabelValues =>
        Labels.Select(l => l.Split('=', 2)).ToDictionary(l => l[0], l => l.Length > 1 ? l[1] : "", StringComparer.Ordinal);
}
