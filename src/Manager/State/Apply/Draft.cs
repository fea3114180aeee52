using System.Collections.Immutable;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// The next state while one entry is applied: it collects the objects that are put and removed, the problems, and the changes. Each table
/// that it returns is immutable, and does not show later edits.
/// </summary>
internal sealed class Draft(ClusterState start, ulong index, Command command)
{
    private readonly ChangeList changes = new();
    private readonly List<Problem> problems = [];
    private ClusterState state = start;

    /// <summary>Edits that are not in the table yet: a turn puts a task three times, and the indexes need to change only once.</summary>
    private OrderedDictionary<TaskId, ServiceTask?>? editedTasks;

    internal ObjectVersion Version { get; } = new(index);
    internal DateTimeOffset At => command.At;

    /// <summary>The state so far. Its tasks may lack the newest edits: read those through <see cref="Tasks"/>.</summary>
    internal ClusterState State => state;

    internal Swarm? Swarm => state.Swarm;
    internal ClusterSecurity? Security => state.Security;
    internal BTreeMap<NodeId, Revocation> Revocations => state.Revocations;

    /// <summary>Setting it records no change: watchers must not see the tokens.</summary>
    internal RegistrySetup? Registry { get => state.Registry; set => state = state with { Registry = value }; }

    internal AuditTrail Audit { get => state.Audit; set => state = state with { Audit = value }; }

    internal ImmutableSortedDictionary<string, Repository> Repositories
    {
        get => state.Repositories;
        set => state = state with { Repositories = value };
    }

    internal BTreeMap<NodeId, Node> Nodes => state.Nodes;
    internal NodeIndex NodeIndex => state.NodeIndex;
    internal BTreeMap<ServiceId, Service> Services => state.Services;
    internal ServiceIndex ServiceIndex => state.ServiceIndex;
    internal BTreeMap<ServiceId, RegistryLogin> Logins => state.RegistryLogins;
    internal BTreeMap<NetworkId, Network> Networks => state.Networks;
    internal BTreeMap<NetworkId, Network> LeavingNetworks => state.LeavingNetworks;
    internal BTreeMap<string, Attachment> Attachments => state.Attachments;
    internal BTreeMap<string, Secret> Secrets => state.Secrets;
    internal BTreeMap<string, Config> Configs => state.Configs;
    internal BTreeMap<int, CommandPart> CommandParts => state.CommandParts;

    internal Network? NetworkNamed(string name) => state.NetworkNamed(name);

    internal Secret? SecretNamed(string name) => state.SecretNamed(name);

    internal Config? ConfigNamed(string name) => state.ConfigNamed(name);

    /// <summary>Brings the indexes up to date. For one task, <see cref="FindTask"/> is cheaper.</summary>
    internal TaskTable Tasks
    {
        get
        {
            if (editedTasks is not null)
                (state, editedTasks) = (state with { Tasks = state.Tasks.Edit(editedTasks) }, null);
            return state.Tasks;
        }
    }

    /// <summary>The kind of the first problem, or of a missing right. It decides the status of the response.</summary>
    internal RefusalKind? Refused { get; private set; }

    internal IReadOnlyList<Problem> Problems => problems;

    /// <param name="member">The member of the object at <paramref name="where"/> that causes the problem.</param>
    internal void Refuse(RefusalKind kind, string message, string where = "", string? member = null, string? item = null)
    {
        Refused = kind == RefusalKind.Denied ? kind : Refused ?? kind;
        problems.Add(new(where, message)
        {
            Member = Has(ApplyChanges.ProblemMembers) ? member : null, Item = Has(ApplyChanges.ChangePlans) ? item : null,
        });
    }

    /// <summary>Whether the entry is applied with the capability: every manager supported it when the leader wrote the entry.</summary>
    internal bool Has(ApplyChange change) => change.IsIn(command.Rules);

    internal bool Has(ClusterCapability capability) => ApplyRules.Includes(command.Rules, capability);

    /// <summary>The entry's number of <see cref="ApplyRules"/>.</summary>
    internal int Rules => command.Rules;

    internal void Put<TKey, TValue>(StoredKind<TKey, TValue> kind, TValue value) where TKey : IComparable<TKey> where TValue : class =>
        Edit(kind, kind.Key(value), value);

    internal void Remove<TKey, TValue>(StoredKind<TKey, TValue> kind, TKey key) where TKey : IComparable<TKey> where TValue : class =>
        Edit(kind, key, null);

    internal void Put(Swarm swarm)
    {
        var next = swarm with { Version = Version, UpdatedAt = At };
        changes.Add(typeof(Swarm), Swarm, next);
        state = state with { Swarm = next };
    }

    /// <summary>Writes the cluster's own progress. The version stays, and watchers get no event.</summary>
    internal void Record(Swarm swarm) => state = state with { Swarm = swarm };

    /// <summary>Records no change: watchers must not see secrets.</summary>
    internal void Put(ClusterSecurity security) => state = state with { Security = security with { Version = Version } };

    /// <summary>Revokes the node's certificates, and deletes revocations of certificates that have expired.</summary>
    internal void Revoke(NodeId node, RevocationKind kind)
    {
        // No certificate lives longer than this: it is the default lifetime, or the configured one if that is longer.
        var lifetime = Swarm!.Spec.CaConfig.NodeCertExpiry;
        var usual = new SwarmCaOptions().NodeCertExpiry;
        foreach (var expired in Revocations.Values.Where(r => r.Until < At))
            Remove(StoredKinds.Revocations, expired.NodeId);
        Put(StoredKinds.Revocations,
            new() { NodeId = node, Removed = kind == RevocationKind.Removed, At = At, Until = At + (lifetime > usual ? lifetime : usual) });
    }

    internal void Put(Node node) => Put(StoredKinds.Nodes, node with { Version = Version, UpdatedAt = At });

    /// <summary>
    /// Writes what the cluster itself found out. The version stays: a client that read the node before may still change its spec.
    /// </summary>
    internal void Record(Node node) => Put(StoredKinds.Nodes, node with { Version = Kept(node.Version), UpdatedAt = At });

    /// <summary>Every new spec is stored here, so the status of autoscaling always fits the spec.</summary>
    internal void Put(Service service) => Put(
        StoredKinds.Services, service with { Version = Version, UpdatedAt = At, AutoscaleStatus = AutoscaleSteps.Follow(this, service) });

    /// <summary>
    /// Writes what the cluster itself did for the service. The version stays: a client that read the service before may still change its
    /// spec.
    /// </summary>
    internal void Record(Service service) => Put(StoredKinds.Services, service with { Version = Kept(service.Version), UpdatedAt = At });

    internal void Put(Network network) => Put(StoredKinds.Networks, network with { Version = Version });

    internal void Put(StoredPayload payload)
    {
        var next = payload with { Version = Version, UpdatedAt = At };
        if (next is Secret secret)
            Put(StoredKinds.Secrets, secret);
        else
            Put(StoredKinds.Configs, (Config)next);
    }

    internal void Remove(StoredPayload payload)
    {
        if (payload is Secret)
            Remove(StoredKinds.Secrets, payload.Id);
        else
            Remove(StoredKinds.Configs, payload.Id);
    }

    internal ServiceTask? FindTask(TaskId id) => editedTasks?.TryGetValue(id, out var edited) == true ? edited : state.Tasks.Find(id);

    /// <param name="before">The stored task; null for a new one.</param>
    internal void Put(ServiceTask? before, ServiceTask task)
    {
        var isPlacedPreemptor = before?.Status.State == TaskState.Pending && task.Preempts is not null; // no node has seen it yet
        Invariant.Assert(
            before is null || (task.Status.State >= before.Status.State && (task.DesiredState >= before.DesiredState || isPlacedPreemptor)),
            "a task's observed and desired states only move forward");
        Edit(before, task with { Version = Version, UpdatedAt = At });
    }

    internal void Remove(ServiceTask task) => Edit(task, null);

    /// <summary>Records for the audit trail what a client did to the registry. Watchers get only this record.</summary>
    internal void RecordChange(RegistryChange act, ChangeKind kind) =>
        changes.Add(act, kind == ChangeKind.Created ? null : act, kind == ChangeKind.Removed ? null : act);

    /// <summary>Watchers get the user without its credentials.</summary>
    internal void RecordChange(ClusterUser? before, ClusterUser? after) => changes.Add(typeof(ClusterUser), before, after);

    internal void RecordChange(VolumeAction act) => changes.Add(act, act, act);

    internal void RecordChange(ClientAction act) => changes.Add(act, act, act);

    internal void RecordChange(ExpiryEvent happened) => changes.Add(happened, happened, happened);

    internal void RecordChange(CertificateEvent happened) => changes.Add(happened, happened, happened);

    internal ClusterState Finish()
    {
        var tasks = Tasks;
        return state with { Index = index, Tasks = tasks };
    }

    /// <summary>The changes of the kinds that are watched.</summary>
    internal IEnumerable<ObjectChange> Changes() => changes.Net();

    private ObjectVersion Kept(ObjectVersion version) => Has(ApplyChanges.StableVersions) ? version : Version;

    private void Edit(ServiceTask? before, ServiceTask? after)
    {
        var id = (after ?? before)!.Id;
        changes.Add(id, before, after);
        (editedTasks ??= [])[id] = after;
    }

    private void Edit<TKey, TValue>(StoredKind<TKey, TValue> kind, TKey key, TValue? value)
        where TKey : IComparable<TKey> where TValue : class
    {
        var table = kind.Get(state);
        if (kind.IsWatched)
            changes.Add((kind, key), table.GetValueOrDefault(key), value);
        state = kind.Set(state, table.SetOrRemove(key, value));
    }
}
