using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>One service's placed tasks. It keeps their names and locations, and its own names, in the rows of their networks.</summary>
/// <param name="edit">Returns a network's rows for an edit.</param>
internal sealed class ServiceBackends(ServiceId id, Func<NetworkId, NetworkEndpoints> edit)
{
    /// <summary>Null if the service is being removed: its tasks then have no names.</summary>
    private Service? service;

    internal ServiceId Id { get; } = id;

    internal HashOrderedSet<PlacedTask> Tasks { get; } = new();

    internal int Serving { get; private set; }

    internal List<BackendPool> Pools { get; } = [];

    /// <summary>The changes of tasks that the pools do not reflect yet.</summary>
    internal List<(PlacedTask? Before, PlacedTask? After)> Changes { get; set; } = [];

    internal bool IsEmpty => service is null && Tasks.Count == 0;

    internal IReadOnlyList<PublishedEndpoint> Ports =>
    [
        .. (service?.Endpoint.Ports ?? []).Where(p => p.PublishMode == "ingress").Select(p => new PublishedEndpoint
        {
            ServiceId = Id, ServiceName = service!.Spec.Name, Protocol = p.Protocol, PublishedPort = p.PublishedPort,
            TargetPort = p.TargetPort, HostIp = p.HostIp,
        }).Distinct().Order(TableOrder.Ports),
    ];

    internal IReadOnlyList<VirtualEndpoint> VirtualAddresses => VirtualAddressesOf(service);

    internal void SetService(Service? next)
    {
        // The names of the tasks depend on these alone, so that scaling or updating a service does not pass over its tasks.
        var renamed = next?.Spec.Name == service?.Spec.Name && VirtualAddressesOf(next).SequenceEqual(VirtualAddresses)
            ? []
            : Tasks.All.Where(task => task.IsServing).ToList();
        Count(-1);
        service = next;
        Count(1);
        Changes.AddRange(renamed.Select(task => ((PlacedTask?)task, (PlacedTask?)task)));

        void Count(int sign)
        {
            // A service's names exist even while no task serves: a look-up then finds a name without addresses, and not "no such name".
            foreach (var config in service?.Spec.TaskTemplate.Networks ?? [])
                CountServiceNames(edit(new(config.Target)), config.Aliases, [""], sign);
            renamed.ForEach(task => CountNames(task, sign));
        }
    }

    /// <summary>Sets the task, or removes it if it is null.</summary>
    internal void SetTask(TaskId id, PlacedTask? after)
    {
        var before = Tasks.Find(id.Value);
        if (before == after)
            return;
        Tasks.Set(id.Value, after);
        CountTask(before, -1);
        CountTask(after, 1);
        Changes.Add((before, after));
    }

    private static IReadOnlyList<VirtualEndpoint> VirtualAddressesOf(Service? service) =>
    [
        .. (service?.Endpoint.VirtualIps ?? [])
            .Select(v => new VirtualEndpoint { NetworkId = v.NetworkId, Address = PlacedTask.Plain(v.Addr ?? "") }),
    ];

    private void CountTask(PlacedTask? task, int sign)
    {
        if (task?.Peer is { } peer)
        {
            foreach (var attachment in task.Attachments)
            {
                foreach (var cidr in attachment.Addresses)
                    edit(attachment.NetworkId).CountLocation(PlacedTask.Plain(cidr), peer, sign);
            }
        }

        if (task is not { IsServing: true })
            return;
        Serving += sign;
        CountNames(task, sign);
    }

    /// <summary>Uses the task's own attachments: during an update they differ from the service's.</summary>
    private void CountNames(PlacedTask task, int sign)
    {
        foreach (var attachment in service is not null && task.HasNames ? task.Attachments : [])
        {
            var network = edit(attachment.NetworkId);
            var addresses = attachment.Addresses.Select(PlacedTask.Plain).DefaultIfEmpty("").ToList();
            CountServiceNames(network, attachment.Aliases, addresses, sign);
            if (task.Name is { } own)
                addresses.ForEach(address => network.CountName(own, address, sign));
        }
    }

    /// <summary>A service has its name and its aliases. Its tasks have each of these with the prefix <c>tasks.</c>, as in Swarm.</summary>
    private void CountServiceNames(NetworkEndpoints network, IReadOnlyList<string> aliases, List<string> tasks, int sign)
    {
        var own = VirtualAddresses.Where(v => v.NetworkId == network.Id).Select(v => v.Address).ToList();
        foreach (var name in aliases.Append(service!.Spec.Name))
        {
            (own.Count > 0 ? own : tasks).ForEach(address => network.CountName(name, address, sign));
            tasks.ForEach(address => network.CountName("tasks." + name, address, sign));
        }
    }
}
