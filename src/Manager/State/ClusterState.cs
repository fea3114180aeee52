using System.Collections.Immutable;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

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

    /// <summary>The last entry that may have changed what a user may do (<see cref="RightsFence"/>). Null: unknown.</summary>
    internal ulong? PolicyIndex { get; init; }

    /// <summary>The time at which this manager began to lead. Never stored: the control loop sets it in the states that it plans.</summary>
    internal DateTimeOffset LeadsSince { get; init; }

    /// <summary>The time by which the <see cref="LeaderClock"/> is ahead of its host's. Never stored, like the one above.</summary>
    internal TimeSpan ClockLead { get; init; }

    /// <summary>
    /// The start of a period that must not end early. A stored time may be of a former leader, whose clock may have been behind, so such a
    /// period begins again with each leader, as a lease does in etcd.
    /// </summary>
    internal DateTimeOffset CountedFrom(DateTimeOffset stored) => stored > LeadsSince ? stored : LeadsSince;

    /// <inheritdoc cref="Swarm.IsPaused"/>
    public bool IsPaused => Swarm?.IsPaused == true;

    public Swarm? Swarm { get; init => (field, RouteIndex) = (value, RouteIndex.With(value?.Spec.Proxy, Services)); }

    /// <summary>
    /// The cluster's CA and tokens. Null before <c>swarm init</c>, and right after the update of a cluster that had none.
    /// </summary>
    public ClusterSecurity? Security { get; init; }

    /// <summary>Revoked certificates of nodes that were removed or demoted.</summary>
    public BTreeMap<NodeId, Revocation> Revocations { get; init; } = BTreeMap<NodeId, Revocation>.Empty;

    public BTreeMap<NodeId, Node> Nodes
    {
        get;
        init
        {
            (field, NodeIndex) = (value, value.ChangesSince(field).Aggregate(NodeIndex, (index, change) => index.With(change)));
            RouteIndex = RouteIndex.With(NodeIndex, Services);
        }
    } = BTreeMap<NodeId, Node>.Empty;

    /// <summary>Follows <see cref="Nodes"/>.</summary>
    internal NodeIndex NodeIndex { get; private init; } = NodeIndex.Empty;

    public BTreeMap<ServiceId, Service> Services
    {
        get;
        init
        {
            foreach (var change in value.ChangesSince(field))
                (ServiceIndex, RouteIndex) = (ServiceIndex.With(change), RouteIndex.With(change, value));
            field = value;
        }
    } = BTreeMap<ServiceId, Service>.Empty;

    /// <summary>Follows <see cref="Services"/>.</summary>
    internal ServiceIndex ServiceIndex { get; private init; } = ServiceIndex.Empty;

    /// <summary>Follows <see cref="Services"/>, <see cref="Swarm"/>, <see cref="Nodes"/> and <see cref="Registry"/>.</summary>
    internal RouteIndex RouteIndex { get; private init; } = RouteIndex.Empty;

    /// <summary>They are apart from the nodes and services, whose changes reach watchers and other nodes.</summary>
    internal BTreeMap<NodeId, MeasuredNode> MeasuredNodes { get; init; } = BTreeMap<NodeId, MeasuredNode>.Empty;

    /// <inheritdoc cref="MeasuredNodes"/>
    internal BTreeMap<ServiceId, MeasuredService> MeasuredServices { get; init; } = BTreeMap<ServiceId, MeasuredService>.Empty;

    /// <summary>Only of the nodes that have data of a stack under a disk quota.</summary>
    internal BTreeMap<NodeId, MeasuredStacks> MeasuredStacks { get; init; } = BTreeMap<NodeId, MeasuredStacks>.Empty;

    public TaskTable Tasks { get; init; } = TaskTable.Empty;

    public BTreeMap<NetworkId, Network> Networks
    {
        get;
        init => (field, NetworkNames) = (value, NetworkNames.Follow(field, value, static x => (x.Name, x.Id.Value)));
    } = BTreeMap<NetworkId, Network>.Empty;

    /// <summary>Follows <see cref="Networks"/>.</summary>
    internal IdsByName NetworkNames { get; private init; } = IdsByName.Empty;

    /// <summary>Containers that were manually attached to networks, by <see cref="Attachment.Key"/>.</summary>
    public BTreeMap<string, Attachment> Attachments { get; init; } = BTreeMap<string, Attachment>.Empty;

    /// <summary>The permits of the latest one-off commands, oldest first.</summary>
    internal BTreeMap<ulong, OneOffPermit> OneOffPermits { get; init; } = BTreeMap<ulong, OneOffPermit>.Empty;

    /// <summary>The variables of stacks, by the stack's name.</summary>
    internal BTreeMap<string, StackEnv> StackEnvs { get; init; } = BTreeMap<string, StackEnv>.Empty;

    /// <summary>By the names of their stacks.</summary>
    internal BTreeMap<string, StoredMounts> Mounts { get; init; } = BTreeMap<string, StoredMounts>.Empty;

    /// <summary>The stacks that are previews, by name.</summary>
    internal BTreeMap<string, StackLifetime> Lifetimes { get; init; } = BTreeMap<string, StackLifetime>.Empty;

    /// <summary>The stacks that are in maintenance, by name.</summary>
    internal BTreeMap<string, StackMaintenance> Maintenances { get; init; } = BTreeMap<string, StackMaintenance>.Empty;

    /// <summary>Removed networks that tasks still use. The API no longer shows them, but their subnets are not free yet.</summary>
    public BTreeMap<NetworkId, Network> LeavingNetworks { get; init; } = BTreeMap<NetworkId, Network>.Empty;

    public BTreeMap<string, Secret> Secrets
    {
        get;
        init => (field, SecretNames) = (value, SecretNames.Follow(field, value, static x => (x.Spec.Name, x.Id)));
    } = BTreeMap<string, Secret>.Empty;

    /// <summary>Follows <see cref="Secrets"/>.</summary>
    internal IdsByName SecretNames { get; private init; } = IdsByName.Empty;

    public BTreeMap<string, Config> Configs
    {
        get;
        init => (field, ConfigNames) = (value, ConfigNames.Follow(field, value, static x => (x.Spec.Name, x.Id)));
    } = BTreeMap<string, Config>.Empty;

    /// <summary>Follows <see cref="Configs"/>.</summary>
    internal IdsByName ConfigNames { get; private init; } = IdsByName.Empty;

    /// <summary>The local volumes that belong to slots, by name.</summary>
    public BTreeMap<string, OwnedVolume> Volumes
    {
        get;
        init => (field, VolumeIndex) = (value, value.ChangesSince(field).Aggregate(VolumeIndex, (index, change) => index.With(change)));
    } = BTreeMap<string, OwnedVolume>.Empty;

    /// <summary>Follows <see cref="Volumes"/>.</summary>
    internal VolumeIndex VolumeIndex { get; private init; } = VolumeIndex.Empty;

    /// <summary>The images whose locations the cluster keeps, by name.</summary>
    internal BTreeMap<string, ReplicatedImage> Images { get; init; } = BTreeMap<string, ReplicatedImage>.Empty;

    /// <summary>Read them with <see cref="Ownership.Find"/>.</summary>
    internal BTreeMap<string, Ownership> Owners { get; init; } = BTreeMap<string, Ownership>.Empty;

    /// <summary>Whether <see cref="Owners"/> is complete and counts. It does not in a state of a release before 0.12.0.</summary>
    internal bool HasOwners { get; init; }

    /// <summary>Holds at most one: <see cref="Rebalance"/>.</summary>
    internal BTreeMap<int, RebalanceRun> Rebalances { get; init; } = BTreeMap<int, RebalanceRun>.Empty;

    /// <summary>The present or last rebalancing; null if the cluster has had none.</summary>
    public RebalanceRun? Rebalance => Rebalances.GetValueOrDefault(0);

    /// <summary>The volumes of CSI plugins, by id.</summary>
    internal BTreeMap<string, StoredClusterVolume> ClusterVolumes
    {
        get;
        init => (field, ClusterVolumeIndex) = (value, value.ChangesSince(field).Aggregate(ClusterVolumeIndex, (index, c) => index.With(c)));
    } = BTreeMap<string, StoredClusterVolume>.Empty;

    /// <summary>Follows <see cref="ClusterVolumes"/>.</summary>
    internal ClusterVolumeIndex ClusterVolumeIndex { get; private init; } = ClusterVolumeIndex.Empty;

    /// <summary>The certificates of routes, by host name.</summary>
    internal BTreeMap<string, SiteCertificate> SiteCertificates { get; init; } = BTreeMap<string, SiteCertificate>.Empty;

    /// <summary>By host name. They stay while the cluster does not keep them, because it has still made them.</summary>
    internal BTreeMap<string, AddressRecords> AddressRecords { get; init; } = BTreeMap<string, AddressRecords>.Empty;

    /// <summary>By the URL of the authority's directory.</summary>
    internal BTreeMap<string, AcmeAccount> AcmeAccounts { get; init; } = BTreeMap<string, AcmeAccount>.Empty;

    /// <summary>Holds at most one: <see cref="PrivateCa"/>.</summary>
    internal BTreeMap<string, PrivateCa> PrivateCas { get; init; } = BTreeMap<string, PrivateCa>.Empty;

    /// <summary>The CA for private host names; null until one is needed.</summary>
    internal PrivateCa? PrivateCa => PrivateCas.Values.FirstOrDefault();

    /// <summary>Earlier versions of secrets and configs that a spec, a history or a task still needs, by id.</summary>
    internal BTreeMap<string, RetiredPayload> RetiredPayloads { get; init; } = BTreeMap<string, RetiredPayload>.Empty;

    /// <summary>Read them with <see cref="ServiceHistory.Read"/>: a service of an older release has none here.</summary>
    internal BTreeMap<ServiceId, ServiceHistory> ServiceHistories { get; init; } = BTreeMap<ServiceId, ServiceHistory>.Empty;

    /// <summary>By the stack's name. Read them with <see cref="StackHistory.Read"/>.</summary>
    internal BTreeMap<string, StackHistory> StackHistories { get; init; } = BTreeMap<string, StackHistory>.Empty;

    /// <summary>The newest deploy of each stack, by the stack's name.</summary>
    internal BTreeMap<string, StoredDeploy> Deploys { get; init; } = BTreeMap<string, StoredDeploy>.Empty;

    /// <summary>Registry credentials, by the service that they were sent with.</summary>
    public BTreeMap<ServiceId, RegistryLogin> RegistryLogins { get; init; } = BTreeMap<ServiceId, RegistryLogin>.Empty;

    /// <summary>The cluster's registry; null: it was never used.</summary>
    public RegistrySetup? Registry { get; init => (field, RouteIndex) = (value, RouteIndex.With(value?.Spec)); }

    /// <summary>The repositories of the cluster's registry, by name.</summary>
    public ImmutableSortedDictionary<string, Repository> Repositories { get; init; } = Repository.None;

    /// <summary>By id.</summary>
    internal BTreeMap<string, StoredUser> Users { get; init; } = BTreeMap<string, StoredUser>.Empty;

    /// <summary>By the user's id. They are apart from the users, whose changes reach every node's registry.</summary>
    internal BTreeMap<string, UserUse> UserUses { get; init; } = BTreeMap<string, UserUse>.Empty;

    /// <summary>Holds at most one: <see cref="UserAuthority"/>.</summary>
    internal BTreeMap<string, UserAuthority> UserAuthorities { get; init; } = BTreeMap<string, UserAuthority>.Empty;

    /// <summary>Null while the cluster has no user.</summary>
    internal UserAuthority? UserAuthority => UserAuthorities.Count == 0 ? null : UserAuthorities.Values.First();

    /// <summary>The alerts that fire, by key. Empty while the cluster has no receiver.</summary>
    internal BTreeMap<string, Alert> Alerts { get; init; } = BTreeMap<string, Alert>.Empty;

    /// <summary>Past problems and silences, by key.</summary>
    internal BTreeMap<string, ProblemRecord> ProblemRecords { get; init; } = BTreeMap<string, ProblemRecord>.Empty;

    /// <summary>The last daily check of images, with the key 0.</summary>
    internal BTreeMap<int, ImageCheck> ImageChecks { get; init; } = BTreeMap<int, ImageCheck>.Empty;

    /// <summary>The notifications that a receiver has yet to take, by number.</summary>
    internal BTreeMap<ulong, Notification> Notifications { get; init; } = BTreeMap<ulong, Notification>.Empty;

    /// <summary>The parts of the large command that is being written, by their numbers.</summary>
    internal BTreeMap<int, CommandPart> CommandParts { get; init; } = BTreeMap<int, CommandPart>.Empty;

    /// <summary>The outcomes of the newest commands that carried a request id.</summary>
    public IdempotencyCache Requests { get; init; } = IdempotencyCache.Empty;

    internal AuditTrail Audit { get; init; } = AuditTrail.Empty;

    /// <summary>Passes over all nodes.</summary>
    public IEnumerable<Node> NodesWithProxy => ProxyNodes.List(this);

    internal StoredUser? UserNamed(string name) => Users.Values.FirstOrDefault(stored => stored.User.Spec.Name == name);

    internal Network? NetworkNamed(string name) => NetworkNames.Find(name) is { } id ? Networks[new(id)] : null;

    internal Secret? SecretNamed(string name) => SecretNames.Find(name) is { } id ? Secrets[id] : null;

    /// <summary>The content of the secret with this name; null if the secret does not exist.</summary>
    public byte[]? SecretData(string? name) => name is null ? null : SecretNamed(name)?.Spec.Data;

    internal Config? ConfigNamed(string name) => ConfigNames.Find(name) is { } id ? Configs[id] : null;

    /// <summary>The present or retired version of a secret or config with this id.</summary>
    internal StoredPayload? FindPayload(string id) =>
        Secrets.GetValueOrDefault(id) ?? Configs.GetValueOrDefault(id) ?? RetiredPayloads.GetValueOrDefault(id)?.Payload;

    /// <summary>The service's login for the registry of its present image.</summary>
    internal RegistryAuth? LoginOf(Service service) =>
        RegistryLogins.GetValueOrDefault(service.Id)?.For(service, service.Spec.TaskTemplate)?.Credentials;

    /// <summary>
    /// Whether any of the parts has changed since the earlier state. Apply makes a new collection only for what it changes, so references
    /// are compared.
    /// </summary>
    internal bool Differs(ClusterState earlier, StateParts parts)
    {
        foreach (var kind in StoredKinds.All)
        {
            if ((parts & kind.Part) != StateParts.None && kind.Differs(this, earlier))
                return true;
        }

        return ((parts & StateParts.Work) != StateParts.None && !ReferenceEquals(Tasks, earlier.Tasks))
            || ((parts & StateParts.Members) != StateParts.None && !(ReferenceEquals(Swarm, earlier.Swarm)
                && ReferenceEquals(Security, earlier.Security) && ReferenceEquals(Registry, earlier.Registry)));
    }
}
