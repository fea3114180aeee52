using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Shared.Model;

/// <summary>The placement of a service's tasks relative to those of its <see cref="StackPeers"/>.</summary>
public sealed record ServiceAffinity
{
    /// <summary>The place of its problems in a service's spec.</summary>
    public const string Path = "TaskTemplate.ContainerSpec.Orch.Placement";

    /// <summary>A task needs a node that has a task of each of these services.</summary>
    public IReadOnlyList<string> With { get; init => field = value ?? []; } = [];

    /// <summary>A task shares no node with a task of these services, whichever of the two is placed first.</summary>
    public IReadOnlyList<string> Apart { get; init => field = value ?? []; } = [];

    public static ServiceAffinity? Find(TaskSpec template) => template.ContainerSpec?.Orch?.Placement;
}
