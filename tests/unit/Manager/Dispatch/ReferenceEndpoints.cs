using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Dispatch;

/// <summary>
/// The reference for the dispatcher's differences: builds the endpoint table of a small cluster from nothing, by a pass over all tasks.
/// </summary>
internal static class ReferenceEndpoints
{
    /// <summary>
    /// The part of the cluster's table that a node gets: every ingress port, and the names and virtual addresses on its networks.
    /// </summary>
    internal static EndpointTable Part(EndpointTable all, ulong version, Node? node, IReadOnlySet<NetworkId> networks) => new()
    {
        Version = version,
        Ports = node is not null && !ClusterCapabilities.PortsOnOneAddress.IsSupportedBy(node)
            ? [.. all.Ports.Where(p => p.HostIp is null)]
            : all.Ports,
        Names = [.. all.Names.Where(n => networks.Contains(n.NetworkId))],
        VirtualAddresses = [.. all.VirtualAddresses.Where(v => networks.Contains(v.NetworkId))],
    };

    /// <summary>The cluster's table: every ingress port and every name.</summary>
    internal static EndpointTable BuildAll(ClusterState state)
    {
        var ports = new List<PublishedEndpoint>();
        var virtuals = new List<VirtualEndpoint>();
        var names = new SortedDictionary<(NetworkId Network, string Name), SortedSet<string>>(
            Comparer<(NetworkId Network, string Name)>.Create(
            static (a, b) => a.Network.CompareTo(b.Network) is var order and not 0 ? order : string.CompareOrdinal(a.Name, b.Name)));
        var byService = state.Tasks.Scan().Where(t => Serves(t) && IsReady(state, t.NodeId)).ToLookup(t => t.ServiceId);
        foreach (var service in state.Services.Values.Where(s => !s.PendingDelete))
        {
            var tasks = byService[service.Id].OrderBy(t => t.Slot).ThenBy(t => t.Id).ToList();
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
                    Backends = [.. tasks.Select(t => Plain(Open(state, t).SelectMany(a => a.Addresses).FirstOrDefault()))
                        .Where(a => a.Length > 0)],
                });
            }

            Name(service, tasks, names);
            virtuals.AddRange(service.Endpoint.VirtualIps.Select(v => new VirtualEndpoint
            {
                NetworkId = v.NetworkId,
                Address = Plain(v.Addr),
                Backends = [.. tasks.SelectMany(t => t.NetworksAttachments).Where(a => a.NetworkId == v.NetworkId)
                    .SelectMany(a => a.Addresses).Select(Plain)],
            }));
        }

        // A container keeps its names while it runs or is started again by its policy: its node reports when it is gone.
        foreach (var attachment in state.Attachments.Values.Where(a => a.Given.Address.Length > 0 && IsReady(state, a.NodeId)))
        {
            foreach (var name in attachment.Container.Aliases)
                Addresses(names, attachment.Container.NetworkId, name).Add(attachment.Given.Address);
        }

        return new()
        {
            Version = state.Index,
            Ports = ports,
            Names = [.. names.Select(n => new NamedEndpoint { NetworkId = n.Key.Network, Name = n.Key.Name, Addresses = [.. n.Value] })],
            VirtualAddresses = virtuals,
        };
    }

    private static void Name(
        Service service, List<ServiceTask> tasks, SortedDictionary<(NetworkId, string), SortedSet<string>> names)
    {
        // A service's names exist even while no task serves: a look-up then finds a name without addresses, and not "no such name".
        foreach (var config in service.Spec.TaskTemplate.Networks)
            Name(service, new(config.Target), config.Aliases, [], names);

        foreach (var task in tasks)
        {
            // Uses the task's own attachments: during an update they differ from the service's. The ingress network has no names.
            foreach (var attachment in task.NetworksAttachments.Where(_ => task.Spec.Networks.Count > 0))
            {
                var addresses = attachment.Addresses.Select(Plain).ToList();
                Name(service, attachment.NetworkId, attachment.Aliases, addresses, names);
                if (task.Name is { } own)
                    Addresses(names, attachment.NetworkId, own).UnionWith(addresses);
            }
        }
    }

    /// <summary>A service has its name and its aliases. Its tasks have each of these with the prefix <c>tasks.</c>, as in Swarm.</summary>
    private static void Name(
        Service service, NetworkId network, IReadOnlyList<string> aliases, List<string> tasks,
        SortedDictionary<(NetworkId, string), SortedSet<string>> names)
    {
        var own = service.Endpoint.VirtualIps.Where(v => v.NetworkId == network).Select(v => Plain(v.Addr)).ToList();
        foreach (var name in aliases.Append(service.Spec.Name))
        {
            Addresses(names, network, name).UnionWith(own.Count > 0 ? own : tasks);
            Addresses(names, network, "tasks." + name).UnionWith(tasks);
        }
    }

    private static SortedSet<string> Addresses(
        SortedDictionary<(NetworkId, string), SortedSet<string>> names, NetworkId network, string name)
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
