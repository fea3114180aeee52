using System.Collections.Immutable;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>
/// The whole replicated state after one log entry: immutable, enumerated in ordinal order of ids, equal on every manager.
/// </summary>
/// <remarks>
/// Tasks of one spec version share one <see cref="TaskSpec"/> instance with their service, in memory by reference and in
/// snapshots by digest (<see cref="StateSnapshot"/>); the garbage collector is the reference count. So equal reference means
/// equal content inside one service, and plans compare specs by reference.
/// </remarks>
public sealed record ClusterState
{
    /// <summary>The state before <c>swarm init</c>.</summary>
    internal static ClusterState Empty { get; } = new();

    /// <summary>Index of the last log entry applied.</summary>
    public ulong Index { get; init; }

    public Swarm? Swarm { get; init; }

    /// <summary>
    /// The cluster's CA and tokens. Null before <c>swarm init</c>, and right after the update of a cluster that had none.
    /// </summary>
    public ClusterSecurity? Security { get; init; }
    /// <summary>Revoked certificates of nodes that were removed or demoted.</summary>
    public ImmutableSortedDictionary<NodeId, Revocation> Revocations { get; init; } = ImmutableSortedDictionary<NodeId, Revocation>.Empty;

    public ImmutableSortedDictionary<NodeId, Node> Nodes { get; init; } = ImmutableSortedDictionary<NodeId, Node>.Empty;
    public ImmutableSortedDictionary<ServiceId, Service> Services { get; init; } = ImmutableSortedDictionary<ServiceId, Service>.Empty;
    public ImmutableSortedDictionary<TaskId, ServiceTask> Tasks { get; init; } = ImmutableSortedDictionary<TaskId, ServiceTask>.Empty;
    public ImmutableSortedDictionary<NetworkId, Network> Networks { get; init; } = ImmutableSortedDictionary<NetworkId, Network>.Empty;

    /// <summary>Containers that were manually attached to networks, by <see cref="Attachment.Key"/>.</summary>
    public ImmutableSortedDictionary<string, Attachment> Attachments { get; init; } = ImmutableSortedDictionary.Create<string, Attachment>(
        StringComparer.Ordinal);

    /// <summary>Removed networks that tasks still use. The API no longer shows them, but their subnets are not free yet.</summary>
    public ImmutableSortedDictionary<NetworkId, Network> LeavingNetworks { get; init; } =
        ImmutableSortedDictionary<NetworkId, Network>.Empty;

    public ImmutableSortedDictionary<string, Secret> Secrets { get; init; } = ImmutableSortedDictionary.Create<string, Secret>(
        StringComparer.Ordinal);
    public ImmutableSortedDictionary<string, Config> Configs { get; init; } = ImmutableSortedDictionary.Create<string, Config>(
        StringComparer.Ordinal);

    /// <summary>Registry credentials, by the service that they were sent with.</summary>
    public ImmutableSortedDictionary<ServiceId, RegistryLogin> RegistryLogins { get; init; } =
        ImmutableSortedDictionary<ServiceId, RegistryLogin>.Empty;

    /// <summary>The cluster's registry; null: it was never used.</summary>
    public RegistrySetup? Registry { get; init; }

    /// <summary>The repositories of the cluster's registry, by name.</summary>
    public ImmutableSortedDictionary<string, Repository> Repositories { get; init; } = Repository.None;

    /// <summary>The outcomes of the newest commands that carried a request id.</summary>
    public IdempotencyCache Requests { get; init; } = IdempotencyCache.Empty;

    /// <summary>The newest changes by clients.</summary>
    public AuditTrail Audit { get; init; } = AuditTrail.Empty;

    /// <summary>
    /// Whether any of the parts has changed since the earlier state. Apply makes a new collection only for what it changes, so references
    /// are compared.
    /// </summary>
    internal bool Differs(ClusterState earlier, StateParts parts) =>
        ((parts & StateParts.Members) != StateParts.None
            && !(ReferenceEquals(Nodes, earlier.Nodes) && ReferenceEquals(Swarm, earlier.Swarm)
                && ReferenceEquals(Security, earlier.Security)
                && ReferenceEquals(Revocations, earlier.Revocations) && ReferenceEquals(Registry, earlier.Registry)))
        || ((parts & StateParts.Work) != StateParts.None
            && !(ReferenceEquals(Tasks, earlier.Tasks) && ReferenceEquals(Services, earlier.Services)
                && ReferenceEquals(Networks, earlier.Networks)
                && ReferenceEquals(LeavingNetworks, earlier.LeavingNetworks) && ReferenceEquals(RegistryLogins, earlier.RegistryLogins)
                && ReferenceEquals(Attachments, earlier.Attachments)));
}
