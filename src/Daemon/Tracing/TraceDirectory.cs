using System.Net;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Tracing;

/// <summary>
/// Finds the objects and addresses of a trace in the cluster's state. It passes over all tasks, as only an operator asks.
/// </summary>
internal sealed class TraceDirectory(ClusterState state)
{
    internal static TraceNode NodeOf(Node node) =>
        new(node.Id, node.Description is { Hostname.Length: > 0 } description ? description.Hostname : node.Id.Value);

    /// <summary>The address at which other nodes connect to it. That of a node behind NAT is inside WireGuard.</summary>
    internal static IPEndPoint? DialAddressOf(Node node) => Resolve(node, WireGuardNodes.DialAddress(node));

    internal TraceNode NodeOf(NodeId id) => state.Nodes.GetValueOrDefault(id) is { } node ? NodeOf(node) : new(id, id.Value);

    /// <exception cref="ApiException">Several nodes match.</exception>
    internal Node? FindNode(string reference) =>
        ObjectLookup.TryFind(state.Nodes.Values, reference, "node", node => node.Id.Value, node => node.Description?.Hostname);

    /// <summary>Finds a service's first running task, a task, a container on a network of the cluster, or a node.</summary>
    /// <exception cref="ApiException">The service or the task does not run.</exception>
    internal TraceSource? FindSource(string reference)
    {
        if (Services().FirstOrDefault(service => service.Spec.Name == reference || service.Id.Value == reference) is { } found)
        {
            return Source(state.Tasks.Scan().Where(task => task.ServiceId == found.Id && HasContainer(task))
                .OrderBy(task => task.DesiredState).ThenBy(task => task.Slot).FirstOrDefault()
                ?? throw new ApiException(409, $"service {found.Spec.Name} has no running task to trace from"));
        }

        if (state.Attachments.Values.FirstOrDefault(one => one.Container.Name == reference || one.Container.ContainerId == reference)
            is { Container: var container, NodeId: var host })
            return new(NodeOf(host), container.ContainerId, $"container {container.Name} on {NodeOf(host).Name}");
        if (TaskContainers.TryFind(state, reference, TaskNaming.Any) is { } one)
            return HasContainer(one) ? Source(one) : throw new ApiException(409, $"{NameOf(one)} is not running");
        return FindNode(reference) is { } node ? new(NodeOf(node), Container: null, $"node {NodeOf(node).Name}") : null;
    }

    /// <summary>The object that a name probably means. A stack's service also has its name without the stack's, and its aliases.</summary>
    /// <param name="source">The service of the source. The services of its stack come first.</param>
    internal NamedObject? FindNamed(string name, string? source)
    {
        var bare = name.StartsWith("tasks.", StringComparison.OrdinalIgnoreCase) ? name["tasks.".Length..] : name;
        var stack = source?.Split('_')[0] + "_";
        var service = Services().FirstOrDefault(one => Is(one.Spec.Name));
        if (service is null
            && state.Nodes.Values.FirstOrDefault(node => node.Id.Value == name || Is(node.Description?.Hostname)) is { } host)
            return new(NamedKind.Node, NodeOf(host).Name) { Address = ClusterPortOf(host)?.Address.ToString() ?? host.Status.Addr };
        service ??= Services()
            .Where(one => one.Spec.Name.EndsWith($"_{bare}", StringComparison.OrdinalIgnoreCase)
                || one.Spec.TaskTemplate.Networks.Any(n => n.Aliases.Any(Is)))
            .OrderByDescending(one => one.Spec.Name.StartsWith(stack, StringComparison.Ordinal)).FirstOrDefault();
        if (service is not null)
        {
            return new(NamedKind.Service, service.Spec.Name)
            {
                Networks = [.. service.Spec.TaskTemplate.Networks.Select(network => NetworkOf(new(network.Target), []))],
                PublishedPorts = [.. service.Endpoint.Ports.Select(port => port.PublishedPort).Where(port => port > 0)],
            };
        }

        var attached = state.Attachments.Values.Select(one => one.Container).Where(one => Is(one.Name) || one.Aliases.Any(Is)).ToList();
        if (attached is [var first, ..])
            return new(NamedKind.Container, first.Name) { Networks = [.. attached.Select(one => NetworkOf(one.NetworkId, []))] };
        return TaskContainers.MayName(name) && TaskContainers.TryFind(state, name, TaskNaming.Any) is { } task
            ? new(NamedKind.Reference, NameOf(task))
            {
                IsRunning = HasContainer(task),
                Networks = HasContainer(task) ? [.. task.NetworksAttachments.Select(one => NetworkOf(one.NetworkId, one.Addresses))] : [],
            }
            : null;

        bool Is(string? other) => string.Equals(other, bare, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Null: no node, task or container on a network of the cluster has the address.</summary>
    internal TracedHolder? FindHolder(string address)
    {
        if (state.Tasks.Scan().Where(task => task.Status.State <= TaskState.Running && task.NodeId.Value is { Length: > 0 }
                && task.NetworksAttachments.Any(one => one.Addresses.Any(Is))).MaxBy(task => task.Status.State) is { } holder)
            return new(NodeOf(holder.NodeId), NameOf(holder));
        if (state.Attachments.Values.FirstOrDefault(one => Is(one.Given.Address) || Is(one.Given.Address6)) is { } attached)
            return new(NodeOf(attached.NodeId), $"container {attached.Container.Name}");
        return state.Nodes.Values
            .Where(node => Is(ClusterPortOf(node)?.Address.ToString()) || Is(node.DataPathAddr) || Is(node.Status.Addr))
            .OrderBy(node => node.Status.State == NodeState.Down).FirstOrDefault() is { } host ? new(NodeOf(host), Name: null) : null;

        bool Is(string? other) => other is not null && WithoutLength(other) == address;
    }

    /// <summary>The name of the service with a virtual address.</summary>
    internal string? FindService(string address) =>
        Services().FirstOrDefault(service => service.Endpoint.VirtualIps.Any(one => WithoutLength(one.Addr) == address))?.Spec.Name;

    private static IPEndPoint? ClusterPortOf(Node node) => Resolve(node, node.ClusterAddr ?? node.ManagerStatus?.Addr);

    private static IPEndPoint? Resolve(Node node, string? text) => ClusterEndpoints.Parse(text ?? "") switch
    {
        IPEndPoint endpoint => endpoint,
        DnsEndPoint named when IPAddress.TryParse(node.Status.Addr, out var address) => new(address, named.Port),
        _ => null,
    };

    private static string WithoutLength(string address) => address.Split('/')[0];

    private static bool HasContainer(ServiceTask task) =>
        task.Status is { State: TaskState.Starting or TaskState.Running, ContainerStatus.ContainerId.Length: > 0 };

    private static string NameOf(ServiceTask task) => $"task {(task.Slot > 0 ? $"{task.ServiceName}.{task.Slot}" : TaskText.Name(task))}";

    private IEnumerable<Service> Services() => state.Services.Values.Where(service => !service.PendingDelete);

    private TraceSource Source(ServiceTask task) =>
        new(NodeOf(task.NodeId), task.Status.ContainerStatus!.ContainerId, $"{NameOf(task)} on {NodeOf(task.NodeId).Name}");

    private ProbedNetwork NetworkOf(NetworkId id, IEnumerable<string> addresses) =>
        new(id.Value, state.Networks.GetValueOrDefault(id)?.Name ?? id.Value) { Addresses = [.. addresses.Select(WithoutLength)] };
}
