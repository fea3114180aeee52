using System.Collections.Immutable;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// The next state while one entry is applied: it collects the objects that are put and removed, the problems, and the changes.
/// </summary>
internal sealed class Draft
{
    private readonly ClusterState start;
    private readonly int rules;
    private readonly ImmutableSortedDictionary<NodeId, Node>.Builder nodes;
    private readonly ImmutableSortedDictionary<ServiceId, Service>.Builder services;
    private readonly ImmutableSortedDictionary<TaskId, ServiceTask>.Builder tasks;
    private readonly ImmutableSortedDictionary<NetworkId, Network>.Builder networks;
    private readonly ImmutableSortedDictionary<NetworkId, Network>.Builder leaving;
    private readonly ImmutableSortedDictionary<string, Attachment>.Builder attachments;
    private readonly ImmutableSortedDictionary<string, Secret>.Builder secrets;
    private readonly ImmutableSortedDictionary<string, Config>.Builder configs;
    private readonly ImmutableSortedDictionary<ServiceId, RegistryLogin>.Builder logins;
    private readonly Dictionary<object, (object? Before, object? After)> changes = [];
    private readonly List<object> order = [];
    private readonly List<Problem> problems = [];

    internal Draft(ClusterState start, ulong index, Command command)
    {
        this.start = start;
        Version = new(index);
        At = command.At;
        rules = command.Rules;
        Swarm = start.Swarm;
        Security = start.Security;
        Revocations = start.Revocations;
        Registry = start.Registry;
        Repositories = start.Repositories;
        nodes = start.Nodes.ToBuilder();
        services = start.Services.ToBuilder();
        tasks = start.Tasks.ToBuilder();
        networks = start.Networks.ToBuilder();
        leaving = start.LeavingNetworks.ToBuilder();
        attachments = start.Attachments.ToBuilder();
        secrets = start.Secrets.ToBuilder();
        configs = start.Configs.ToBuilder();
        logins = start.RegistryLogins.ToBuilder();
    }

    internal ObjectVersion Version { get; }
    internal DateTimeOffset At { get; }

    internal Swarm? Swarm { get; private set; }
    internal ClusterSecurity? Security { get; private set; }
    internal ImmutableSortedDictionary<NodeId, Revocation> Revocations { get; private set; }

    /// <summary>Setting it records no change: watchers must not see the tokens.</summary>
    internal RegistrySetup? Registry { get; set; }

    internal ImmutableSortedDictionary<string, Repository> Repositories { get; set; }
    internal IReadOnlyDictionary<NodeId, Node> Nodes => nodes;
    internal IReadOnlyDictionary<ServiceId, Service> Services => services;
    internal IReadOnlyDictionary<ServiceId, RegistryLogin> Logins => logins;
    internal IReadOnlyDictionary<TaskId, ServiceTask> Tasks => tasks;
    internal IReadOnlyDictionary<NetworkId, Network> Networks => networks;
    internal IReadOnlyDictionary<NetworkId, Network> LeavingNetworks => leaving;
    internal IReadOnlyDictionary<string, Attachment> Attachments => attachments;
    internal IReadOnlyDictionary<string, Secret> Secrets => secrets;
    internal IReadOnlyDictionary<string, Config> Configs => configs;

    /// <summary>The kind of the first problem, which decides the status of the response.</summary>
    internal RefusalKind? Refused { get; private set; }
    internal IReadOnlyList<Problem> Problems => problems;

    /// <param name="member">The member of the object at <paramref name="where"/> that causes the problem.</param>
    internal void Refuse(RefusalKind kind, string message, string where = "", string? member = null)
    {
        Refused ??= kind;
        problems.Add(new(where, message) { Member = Has(ClusterCapabilities.ProblemMembers) ? member : null });
    }

    /// <summary>Whether the entry is applied with the capability: every manager supported it when the leader wrote the entry.</summary>
    internal bool Has(ClusterCapability capability) => ApplyRules.Includes(rules, capability);

    internal void Put(Swarm swarm)
    {
        var next = swarm with { Version = Version, UpdatedAt = At };
        RecordChange(typeof(Swarm), Swarm, next);
        Swarm = next;
    }

    /// <summary>Records no change: watchers must not see secrets.</summary>
    internal void Put(ClusterSecurity security) => Security = security with { Version = Version };

    /// <summary>Revokes the node's certificates, and deletes revocations of certificates that have expired.</summary>
    internal void Revoke(NodeId node, RevocationKind kind)
    {
        // No certificate lives longer than this: it is the default lifetime, or the configured one if that is longer.
        var lifetime = Swarm!.Spec.CaConfig.NodeCertExpiry;
        var usual = new SwarmCaOptions().NodeCertExpiry;
        Revocations = Revocations.RemoveRange(Revocations.Values.Where(r => r.Until < At).Select(r => r.NodeId))
            .SetItem(node,
                new() { NodeId = node, Removed = kind == RevocationKind.Removed, At = At,
                    Until = At + (lifetime > usual ? lifetime : usual) });
    }

    internal void Put(Node node) => Put(node, Version);

    /// <summary>
    /// Writes what the cluster itself found out. The version stays: a client that read the node before may still change its spec.
    /// </summary>
    internal void Record(Node node) => Put(node, Has(ClusterCapabilities.StableVersions) ? node.Version : Version);

    private void Put(Node node, ObjectVersion version)
    {
        var next = node with { Version = version, UpdatedAt = At };
        RecordChange(node.Id, nodes.GetValueOrDefault(node.Id), next);
        nodes[node.Id] = next;
    }

    internal void Put(Service service) => Put(service, Version);

    /// <summary>
    /// Writes what the cluster itself did for the service. The version stays: a client that read the service before may still change its
    /// spec.
    /// </summary>
    internal void Record(Service service) => Put(service, Has(ClusterCapabilities.StableVersions) ? service.Version : Version);

    private void Put(Service service, ObjectVersion version)
    {
        var next = service with { Version = version, UpdatedAt = At };
        RecordChange(service.Id, services.GetValueOrDefault(service.Id), next);
        services[service.Id] = next;
    }

    /// <summary>Records no change, as for secrets.</summary>
    internal void Put(RegistryLogin login) => logins[login.ServiceId] = login;

    internal void Put(ServiceTask task)
    {
        var next = task with { Version = Version, UpdatedAt = At };
        RecordChange(task.Id, tasks.GetValueOrDefault(task.Id), next);
        tasks[task.Id] = next;
    }

    internal void Put(Network network)
    {
        var next = network with { Version = Version };
        RecordChange(network.Id, networks.GetValueOrDefault(network.Id), next);
        networks[network.Id] = next;
    }

    internal void Put(StoredPayload payload)
    {
        var next = payload with { Version = Version, UpdatedAt = At };
        RecordChange((payload.Noun, payload.Id), (StoredPayload?)secrets.GetValueOrDefault(payload.Id)
            ?? configs.GetValueOrDefault(payload.Id), next);
        if (next is Secret secret)
            secrets[secret.Id] = secret;
        else
            configs[next.Id] = (Config)next;
    }

    internal void Remove(StoredPayload payload)
    {
        RecordChange((payload.Noun, payload.Id), payload, after: null);
        if (payload is Secret)
            secrets.Remove(payload.Id);
        else
            configs.Remove(payload.Id);
    }

    internal void Remove(NodeId id)
    {
        RecordChange(id, nodes[id], after: null);
        nodes.Remove(id);
    }

    internal void Remove(ServiceId id)
    {
        RecordChange(id, services[id], after: null);
        services.Remove(id);
        logins.Remove(id);
    }

    internal void Remove(TaskId id)
    {
        RecordChange(id, tasks[id], after: null);
        tasks.Remove(id);
    }

    /// <summary>Hides the network from the API. It stays reserved until no task uses it.</summary>
    internal void Leave(NetworkId id)
    {
        var network = networks[id];
        RecordChange(id, network, after: null);
        networks.Remove(id);
        leaving[id] = network;
    }

    internal void Forget(NetworkId id) => leaving.Remove(id);

    /// <summary>Records no change: the container's host publishes the event.</summary>
    internal void Put(Attachment attachment) => attachments[attachment.Key] = attachment;

    internal void Detach(string attachment) => attachments.Remove(attachment);

    /// <summary>Records for the audit trail what a client did to the registry. Watchers get only this record.</summary>
    internal void RecordChange(RegistryChange act, ChangeKind kind) =>
        RecordChange((object)act, kind == ChangeKind.Created ? null : act, kind == ChangeKind.Removed ? null : act);

    internal ClusterState Finish() => start with
    {
        Index = Version.Index,
        Swarm = Swarm,
        Security = Security,
        Revocations = Revocations,
        Nodes = nodes.ToImmutable(),
        Services = services.ToImmutable(),
        Tasks = tasks.ToImmutable(),
        Networks = networks.ToImmutable(),
        LeavingNetworks = leaving.ToImmutable(),
        Attachments = attachments.ToImmutable(),
        Secrets = secrets.ToImmutable(),
        Configs = configs.ToImmutable(),
        RegistryLogins = logins.ToImmutable(),
        Registry = Registry,
        Repositories = Repositories,
    };

    /// <summary>One change for each object that differs from before the entry, however often it was put.</summary>
    internal IEnumerable<ObjectChange> Changes()
    {
        foreach (var key in order)
        {
            var change = changes[key] switch
            {
                (null, null) => null,
                (null, { } after) => new ObjectChange(ChangeKind.Created, null, after),
                ({ } before, null) => new(ChangeKind.Removed, before, null),
                ({ } before, { } after) => new(ChangeKind.Updated, before, after),
            };
            if (change is not null)
                yield return change;
        }
    }

    private void RecordChange(object key, object? before, object? after)
    {
        if (changes.TryGetValue(key, out var noted))
        {
            changes[key] = (noted.Before, after);
            return;
        }

        changes[key] = (before, after);
        order.Add(key);
    }
}

/// <summary>One object changed by one entry.</summary>
internal sealed record ObjectChange(ChangeKind Kind, object? Before, object? After);
