using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Allocation;

/// <summary>
/// Decides every service's published ports: given numbers stay as they are, the others are chosen from Swarm's range 30000 to 32767.
/// Nodes choose those in host mode.
/// </summary>
internal static class PortPlan
{
    private const int First = ServiceEndpoints.FirstDynamicPort;
    private const int Last = ServiceEndpoints.LastDynamicPort;

    /// <param name="services">Services that are not being removed, in any order.</param>
    internal static Decision Plan(ClusterState state, IReadOnlyList<Service> services, DateTimeOffset now)
    {
        var open = services.Where(s => !IsSettled(state, s) && !AwaitsPrunedService(state, s)).OrderBy(s => s.Id).ToList();
        if (open.Count == 0)
            return Decision.Nothing;
        var taken = OwnPorts.Reserved(state).Select(own => (own.Protocol, own.Number)).ToHashSet();
        return new(
        [
            .. open.Select(s => new SetServicePorts(s.Id, s.Spec.EndpointSpec ?? new(), Settle(state, s, taken)) { At = now })
                .Where(c => c.Ports.All(ServiceEndpoints.IsSettled)), // while the range is used up, the service waits
        ]);
    }

    /// <summary>Whether the service has all its ports, so that it does not wait for one to become free.</summary>
    internal static bool IsSettled(ClusterState state, Service service) =>
        !state.ServiceIndex.Endpoints.AwaitingPorts.ContainsKey(service.Id);

    /// <summary>The service's predecessor keeps their common port until its removal.</summary>
    private static bool AwaitsPrunedService(ClusterState state, Service service) => !service.IsPruned
        && (service.Spec.EndpointSpec?.Ports ?? []).Any(port => state.ServiceIndex.References.Publishing(port.PublishedPort)
            .Select(id => state.Services[id]).Any(other => other.IsPruned && other.Endpoint.Ports.Any(port.ConflictsWith)));

    /// <param name="taken">The ports that are not free although no service of the state has them.</param>
    private static List<PortConfig> Settle(ClusterState state, Service service, HashSet<(string Protocol, int Port)> taken)
    {
        var chosenBefore = service.Endpoint.Ports.Where(p => p.PublishedPort is >= First and <= Last)
            .GroupBy(p => (p.Protocol, p.TargetPort, p.PublishMode), p => p.PublishedPort)
            .ToDictionary(g => g.Key, g => new Queue<int>(g));
        var settled = new List<PortConfig>();
        var used = new HashSet<(string Protocol, int Port)>();
        var next = new Dictionary<string, int>(StringComparer.Ordinal); // by protocol: every port below it is taken
        foreach (var port in service.Spec.EndpointSpec?.Ports ?? [])
        {
            settled.Add(ServiceEndpoints.IsSettled(port) ? port : port with { PublishedPort = Earlier(port) ?? Free(port.Protocol) });
            used.Add((port.Protocol, settled[^1].PublishedPort));
            taken.Add((port.Protocol, settled[^1].PublishedPort));
        }

        return settled;

        // A port that was chosen earlier for the same target stays, so that an update does not change it.
        int? Earlier(PortConfig port)
        {
            var left = chosenBefore.GetValueOrDefault((port.Protocol, port.TargetPort, port.PublishMode));
            while (left is not null && left.TryDequeue(out var number))
            {
                if (!used.Contains((port.Protocol, number)))
                    return number;
            }

            return null;
        }

        int Free(string protocol)
        {
            var held = state.ServiceIndex.Endpoints.DynamicPorts.GetValueOrDefault(protocol) ?? NumberSet.Empty;
            var number = (int)held.NextFree((uint)next.GetValueOrDefault(protocol, First));
            while (number <= Last && taken.Contains((protocol, number)))
                number = (int)held.NextFree((uint)number + 1);
            next[protocol] = number;
            return number <= Last ? number : 0;
        }
    }
}
