using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Shared.Model;

/// <summary>
/// One line of <c>GET /orch/watch</c>: the objects that are new or changed since the line before it, and the ids of those that are gone.
/// </summary>
public sealed record WatchedChanges : IWritesEmpty
{
    /// <summary>The log index of the state that the client knows after this line.</summary>
    public ulong Index { get; init; }
    public IReadOnlyList<Service> Services { get; init => field = value ?? []; } = [];
    public IReadOnlyList<ServiceTask> Tasks { get; init => field = value ?? []; } = [];
    public IReadOnlyList<Node> Nodes { get; init => field = value ?? []; } = [];

    /// <summary>All problems, if they are watched and differ from those of the line before; else null.</summary>
    public IReadOnlyList<ClusterProblem>? Problems { get; init; }

    /// <summary>All deploys of the watched stack, newest first, if they differ from those of the line before; else null.</summary>
    public IReadOnlyList<DeployStatus>? Deploys { get; init; }

    /// <summary>Ids of objects that were removed, or that the client's filters no longer match.</summary>
    public IReadOnlyList<string> Gone { get; init => field = value ?? []; } = [];

    /// <summary>An empty list of problems says that all have ended, and an empty list of deploys that the stack is gone.</summary>
    bool IWritesEmpty.WritesEmpty(object collection) => ReferenceEquals(collection, Problems) || ReferenceEquals(collection, Deploys);
}
