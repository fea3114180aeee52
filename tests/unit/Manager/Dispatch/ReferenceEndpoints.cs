using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using NameTable = System.Collections.Generic.Dictionary<
    (Orchestrator.Shared.Model.NetworkId Network, string Name), System.Collections.Generic.SortedSet<string>>;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>
/// The reference for the dispatcher's differences: builds the endpoint table of a small cluster from nothing, by a pass over all tasks.
/// </summary>
internal static class ReferenceEndpoints
{
    /// <summary>
    /// The part of the cluster's table that a node gets: every ingress port, and the names and virtual addresses on its networks.
    /// </summary>
    internal static EndpointTable Part(EndpointTable all, ulong version, IReadOnlySet<NetworkId> networks) => new()
    {
        Version = version,
        Ports = all.Ports,
        Names = [.. all.Names.Where(n => networks.Contains(n.NetworkId))],
        VirtualAddresses = [.. all.VirtualAddresses.Where(v => networks.Contains(v.NetworkId))],
    };

    /// <summary>The cluster's table: every ingress port and every name.</summary>
    internal static EndpointTable BuildAll(ClusterState state)
    {
        var ports = new List<PublishedEndpoint>();
        var virtuals = new List<VirtualEndpoint>();
        var (names, standby) = (new NameTable(), new NameTable());
        foreach (var service in state.Services.Values.Where(s => !s.PendingDelete))
        {
            var tasks = Backends(state, [.. state.Tasks.OfService(service.Id).Where(t => t.NetworksAttachments.Count > 0)]);
            foreach (var port in service.Endpoint.Ports.Where(p => p.PublishMode == "ingress"))
            {
                ports.Add(new()
                {
                    ServiceId = service.Id,
                    ServiceName = service.Spec.Name,
                    Protocol = port.Protocol,
                    PublishedPort = port.PublishedPort,
                    TargetPort = port.TargetPort,
                    HostIp = port.HostIp,
                    IsInternal = service.Spec.TaskTemplate.Networks is [_, ..] attached
                        && attached.All(network => state.Networks.GetValueOrDefault(new(network.Target))?.Internal == true),
                    Backends = [.. tasks.Where(t => Serves(t) || t.Status.AwaitsListener)
                        .Select(t => Plain(Open(state, t).SelectMany(a => a.Addresses).FirstOrDefault())).Where(a => a.Length > 0)],
                });
            }

            Name(state, service, tasks, names, standby);
            virtuals.AddRange(service.Endpoint.VirtualIps.Select(v => new VirtualEndpoint
            {
                NetworkId = v.NetworkId,
                Address = Plain(v.Addr),
                Backends = [.. tasks.SelectMany(t => t.NetworksAttachments).Where(a => a.NetworkId == v.NetworkId)
                    .SelectMany(a => a.Addresses).Select(Plain)],
            }));
        }

        // A container keeps its names while it runs or is started again by its policy: its node reports when it is gone.
        foreach (var attachment in state.Attachments.Values.Where(a => a.Given.Address.Length > 0))
        {
            var isUp = IsReady(state, attachment.NodeId);
            foreach (var name in isUp || IsSilent(state, attachment.NodeId) ? attachment.Container.Aliases : [])
                Addresses(isUp ? names : standby, attachment.Container.NetworkId, name).Add(attachment.Given.Address);
        }

        foreach (var (key, addresses) in standby.Where(name => names.GetValueOrDefault(name.Key) is not { Count: > 0 }))
            names[key] = addresses;

        return new()
        {
            Version = state.Index,
            Ports = ports,
            Names = [.. names.Select(n => new NamedEndpoint { NetworkId = n.Key.Network, Name = n.Key.Name, Addresses = [.. n.Value] })],
            VirtualAddresses = virtuals,
        };
    }

    /// <summary>The tasks that the service's name leads to. The clusters of these tests have no large service.</summary>
    private static List<ServiceTask> Backends(ClusterState state, List<ServiceTask> all)
    {
        if (all.FindAll(t => Serves(t) && IsReady(state, t.NodeId)) is { Count: > 0 } serving)
            return serving;
        var silent = all.FindAll(t => Serves(t) && IsSilent(state, t.NodeId));
        var started = all.FindAll(t => IsStarting(state, t) && t.Status.State == TaskState.Starting);
        return [.. silent, .. started.Where(t => t.Status.AwaitsListener ? silent.Count == 0 : NamesOf(t).Contains(Hostname(t)))];
    }

    private static void Name(ClusterState state, Service service, List<ServiceTask> backends, NameTable names, NameTable standby)
    {
        // A service's names exist even while no task serves: a look-up then finds a name without addresses, and not "no such name".
        foreach (var config in service.Spec.TaskTemplate.Networks)
        {
            Add(new(config.Target), "", config.Aliases, Virtual(new(config.Target)) ?? []);
            Add(new(config.Target), "tasks.", config.Aliases, []);
        }

        foreach (var task in state.Tasks.OfService(service.Id).Where(t => t.Spec.Networks.Count > 0))
        {
            var (isStarting, isUp) = (IsStarting(state, task), Serves(task) && IsReady(state, task.NodeId));
            if (!isStarting && !isUp && !(Serves(task) && IsSilent(state, task.NodeId)))
                continue;

            // Uses the task's own attachments: during an update they differ from the service's. The ingress network has no names.
            foreach (var (network, aliases, cidrs) in task.NetworksAttachments.Select(a => (a.NetworkId, a.Aliases, a.Addresses)))
            {
                var addresses = cidrs.Select(Plain).ToList();
                if (backends.Contains(task))
                    Add(network, "", aliases, Virtual(network) ?? addresses);
                if (isStarting ? task.Status.AwaitsListener : backends.Contains(task))
                    Add(network, "tasks.", aliases, addresses);
                if (isStarting)
                    Add(network, "tasks.starting.", aliases, addresses);
                Addresses(names, network, task.Name!).UnionWith(addresses);
                if (Hostname(task) is { } hostname && !aliases.Append(service.Spec.Name).Contains(hostname))
                    Addresses(isUp ? names : standby, network, hostname).UnionWith(addresses);
            }
        }

        List<string>? Virtual(NetworkId network) =>
            service.Endpoint.VirtualIps.FirstOrDefault(v => v.NetworkId == network) is { } own ? [Plain(own.Addr)] : null;

        void Add(NetworkId network, string prefix, IReadOnlyList<string> aliases, List<string> addresses)
        {
            foreach (var name in aliases.Append(service.Spec.Name))
                Addresses(names, network, prefix + name).UnionWith(addresses);
        }
    }

    private static IEnumerable<string?> NamesOf(ServiceTask task) =>
        task.NetworksAttachments.SelectMany(a => a.Aliases).Append(task.ServiceName);

    private static string? Hostname(ServiceTask task) => task.Spec.Networks.Count == 0
        ? null
        : task.Spec.ContainerSpec!.Hostname?.Replace("{{.Task.Slot}}", $"{task.Slot}", StringComparison.Ordinal);

    private static bool IsStarting(ClusterState state, ServiceTask task) => IsReady(state, task.NodeId) && task is
    {
        DesiredState: TaskState.Running,
        Status: { State: TaskState.Starting } or { State: >= TaskState.Assigned and < TaskState.Starting, Err: null },
    };

    private static bool IsSilent(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status is { State: NodeState.Down, SilentSince: not null };

    private static SortedSet<string> Addresses(NameTable names, NetworkId network, string name)
    {
        if (!names.TryGetValue((network, name), out var addresses))
            names[(network, name)] = addresses = new(StringComparer.Ordinal);
        return addresses;
    }

    /// <summary>The task runs, is meant to run and is healthy. Nodes send no new connections to an unhealthy task.</summary>
    private static bool Serves(ServiceTask task) =>
        task is { Status: { State: TaskState.Running, Err: null }, DesiredState: TaskState.Running };

    private static bool IsReady(ClusterState state, NodeId node) =>
        state.Nodes.TryGetValue(node, out var known) && known.Status.State != NodeState.Down;

    /// <summary>The task's networks. Internal ones come last, because they cannot be reached from outside.</summary>
    private static IEnumerable<NetworkAttachment> Open(ClusterState state, ServiceTask task) =>
        task.NetworksAttachments.OrderBy(a => state.Networks.GetValueOrDefault(a.NetworkId)?.Internal ?? false);

    private static string Plain(string? cidr) => cidr is null ? "" : cidr.Split('/')[0];
}
