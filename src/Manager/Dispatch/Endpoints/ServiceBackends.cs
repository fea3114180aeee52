using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Endpoints;

/// <summary>One service's placed tasks. It keeps their names and locations, and its own names, in the rows of their networks.</summary>
/// <param name="edit">Returns a network's rows for an edit.</param>
internal sealed class ServiceBackends(ServiceId id, Func<NetworkId, NetworkEndpoints> edit)
{
    /// <summary>In a larger service no starting task is a backend: its pools are not divided before tasks serve.</summary>
    internal const int MaxTasksForStartingBackends = 64;

    private readonly Dictionary<TaskPhases, int> counts = [];

    /// <summary>The phases in which a task is a backend, as of the last <see cref="ChooseBackends"/>.</summary>
    private TaskPhases backendPhases = TaskPhases.Serving;

    /// <summary>Null if the service is being removed: its tasks then have no names.</summary>
    private Service? service;

    private ComposeNaming naming = ComposeNaming.None;

    internal ServiceId Id { get; } = id;

    internal HashOrderedSet<PlacedTask> Tasks { get; } = new();

    internal int Serving => Count(TaskPhases.Serving);

    internal int Backends { get; private set; }

    internal List<BackendPool> Pools { get; } = [];

    /// <summary>The pool of its published ports and routes.</summary>
    internal BackendPool? PortPool => Pools.Find(pool => pool.Address is null);

    /// <summary>See <see cref="PublishedEndpoint.IsInternal"/>.</summary>
    internal bool IsInternal { get; set; }

    /// <summary>Null unless a route leads to its tasks.</summary>
    internal BackendRule? Rule { get; set; }

    /// <summary>The tasks of a routed service whose newly reported ports the pools do not reflect yet.</summary>
    internal List<TaskId> WithNewPorts { get; } = [];

    /// <summary>The changes of tasks that the pools do not reflect yet.</summary>
    internal List<(PlacedTask? Before, PlacedTask? After)> Changes { get; set; } = [];

    internal bool IsEmpty => service is null && Tasks.Count == 0;

    internal IReadOnlyList<PublishedEndpoint> Ports =>
    [
        .. (service is null ? [] : FormerTargets.Ranges(service)).Select(p => new PublishedEndpoint
        {
            ServiceId = Id, ServiceName = service!.Spec.Name, Protocol = p.Port.Protocol, PublishedPort = p.Port.PublishedPort,
            TargetPort = p.Port.TargetPort, HostIp = p.Port.HostIp, SinceVersion = p.Since, UntilVersion = p.Until,
            IsInternal = IsInternal,
        }).Distinct().Order(TableOrder.Ports),
    ];

    internal IReadOnlyList<VirtualEndpoint> VirtualAddresses => VirtualAddressesOf(service);

    internal void SetService(Service? next)
    {
        // The names of the tasks depend on these alone, so that scaling or updating a service does not pass over its tasks.
        var nextNaming = ComposeNaming.From(next, Backends);
        var isSame = next?.Spec.Name == service?.Spec.Name && VirtualAddressesOf(next).SequenceEqual(VirtualAddresses);
        var renamed = isSame && nextNaming == naming ? [] : Tasks.All.Where(task => task.Phase != TaskPhases.None).ToList();
        CountService(-1);
        (service, naming) = (next, nextNaming);
        CountService(1);
        Changes.AddRange(renamed.Select(task => ((PlacedTask?)task, (PlacedTask?)task)));

        void CountService(int sign)
        {
            // A service's names exist even while no task serves: a look-up then finds a name without addresses, and not "no such name".
            foreach (var config in service?.Spec.TaskTemplate.Networks ?? [])
            {
                var (network, names) = (edit(new(config.Target)), config.Aliases.Append(service!.Spec.Name).ToList());
                CountRows(network, "", naming.AddTo(names), ServiceAddresses(network, [""]), sign);
                CountRows(network, TaskNames.Prefix, names, [""], sign);
            }

            renamed.ForEach(task => CountNames(task, sign));
        }
    }

    /// <summary>Sets the task, or removes it if it is null.</summary>
    internal void SetTask(TaskId id, PlacedTask? after)
    {
        var before = Tasks.Find(id.Value);
        if (after is not null)
            after = after with { IsBackend = (after.Phase & backendPhases) != TaskPhases.None };
        if (before == after)
            return;
        Tasks.Set(id.Value, after);
        CountTask(before, -1);
        CountTask(after, 1);
        Changes.Add((before, after));
    }

    /// <summary>
    /// Ends a batch of edits. While no task serves, clients would be refused, so the tasks that may respond all the same are backends:
    /// those of silent nodes, or else those that may have opened some of their ports, such as a port for peers. Compose's services
    /// may need their peers to become healthy.
    /// </summary>
    internal void ChooseBackends()
    {
        var phases = Serving > 0 ? TaskPhases.Serving : TaskPhases.Serving | TaskPhases.Silent;
        var started = naming.IsCompose ? TaskPhases.AwaitsListener | TaskPhases.Started : TaskPhases.AwaitsListener;
        if (Serving == 0 && Tasks.Count <= MaxTasksForStartingBackends)
            phases |= TaskPhases.StartingAsService | (Count(TaskPhases.Silent) == 0 ? started : TaskPhases.None);
        (var changed, backendPhases) = (phases ^ backendPhases, phases);
        if (counts.Any(count => count.Value > 0 && changed.HasFlag(count.Key)))
        {
            foreach (var task in Tasks.All.Where(task => (task.Phase & changed) != TaskPhases.None).ToList())
                SetTask(task.Id, task);
        }

        if (naming.IsCompose && ComposeNaming.From(service, Backends) != naming)
            SetService(service);
    }

    private int Count(TaskPhases phase) => counts.GetValueOrDefault(phase);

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
                    edit(attachment.NetworkId).CountLocation(EndpointLocations.Key(attachment.Addresses, cidr), peer, sign);
            }
        }

        if (task is null or { Phase: TaskPhases.None })
            return;
        counts[task.Phase] = Count(task.Phase) + sign;
        Backends += task.IsBackend ? sign : 0;
        CountNames(task, sign);
    }

    /// <summary>Uses the task's own attachments: during an update they differ from the service's.</summary>
    private void CountNames(PlacedTask task, int sign)
    {
        var isInTasks = task.Phase is TaskPhases.Serving or TaskPhases.AwaitsListener
            || task is { Phase: TaskPhases.Silent, IsBackend: true };
        foreach (var attachment in service is not null && task.HasNames ? task.Attachments : [])
        {
            var network = edit(attachment.NetworkId);
            var addresses = attachment.Addresses.Select(PlacedTask.Plain).DefaultIfEmpty("").ToList();
            var names = attachment.Aliases.Append(service!.Spec.Name).ToList();
            if (task.IsBackend)
                CountRows(network, "", naming.AddTo(names), ServiceAddresses(network, addresses), sign);
            if (isInTasks)
                CountRows(network, TaskNames.Prefix, names, addresses, sign);
            if (TaskPhases.AnyStarting.HasFlag(task.Phase))
                CountRows(network, TaskNames.StartingPrefix, names, addresses, sign);
            if (task.Name is { } own)
                CountRows(network, "", [own], addresses, sign);

            // A name of the service keeps its virtual address: clients such as nginx look it up only once.
            string?[] ofReplica = [task.Hostname, TaskNames.FindNumbered(service.Spec.Name, service.Spec.Labels, task.Slot)];
            foreach (var name in ofReplica.OfType<string>().Except(naming.AddTo(names), StringComparer.OrdinalIgnoreCase))
            {
                if (task.Phase == TaskPhases.Serving)
                    CountRows(network, "", [name], addresses, sign);
                else
                    addresses.ForEach(address => network.CountStandbyName(name, address, sign));
            }
        }
    }

    /// <summary>The addresses of the service's name: in each family its virtual address on the network, or else its tasks'.</summary>
    private List<string> ServiceAddresses(NetworkEndpoints network, List<string> tasks) =>
        VirtualAddresses.Where(v => v.NetworkId == network.Id).Select(v => v.Address).ToList() is { Count: > 0 } own
        && !naming.FixedNetworks.Contains(network.Id.Value, StringComparer.Ordinal)
            ? [.. own, .. tasks.Where(task => task.Length > 0 && !own.Exists(v => NetworkFamilies.From(v) == NetworkFamilies.From(task)))]
            : tasks;

    private static void CountRows(NetworkEndpoints network, string prefix, List<string> names, List<string> addresses, int sign)
    {
        foreach (var name in names)
            addresses.ForEach(address => network.CountName(prefix + name, address, sign));
    }
}
