using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Services;

/// <summary>
/// The rules for services' virtual addresses, inside every container that can use them. The network thread calls the functions that are not
/// asynchronous. Only the publishing loop changes a complete container.
/// </summary>
/// <param name="whenLost">Called on the network thread when connections may wait for a backend that is gone, or when removed addresses can
/// soon be dropped.</param>
internal sealed class ServiceAddresses(HostState state, HostKernel kernel, Action whenLost, ILogger log) : IDisposable
{
    private readonly ContainerRules rules = new();
    private readonly Dictionary<string, ContainerAddresses> containers = new(StringComparer.Ordinal);
    private readonly List<(ContainerAddresses Container, ImmutableArray<IPAddress> Backends)> lost = [];

    /// <summary>Includes a table that is still being applied, so that no container is created with the previous one.</summary>
    private VirtualAddressTable table = VirtualAddressTable.Empty;

    internal void Use(ServiceTable services) => table = table.After(services);

    /// <summary>Writes the first rules into the namespace of a container that is being created.</summary>
    internal void Add(SandboxRequest container, ImmutableArray<EndpointInfo> endpoints, SandboxNamespace ns)
    {
        var addresses = Wanted(endpoints);
        var ordered = BackendOrderPlan.Order([], [], addresses, Rotation(endpoints));
        ns.AddVirtualAddresses(ordered);
        containers[container.Id] = new(container) { Addresses = addresses, Ordered = ordered };
    }

    /// <summary>Takes over a running container. Its rules are unknown.</summary>
    internal void Adopt(SandboxRequest container) => containers[container.Id] = new(container);

    internal void Remove(string sandboxId) => containers.Remove(sandboxId);

    internal void Clear()
    {
        containers.Clear();
        table = VirtualAddressTable.Empty;
    }

    /// <summary>Whether the virtual addresses have changed since the container's rules were written.</summary>
    internal bool IsOutdated(string sandboxId, ImmutableArray<EndpointInfo> endpoints) =>
        containers[sandboxId].Addresses is not { } have || !VirtualRulesPlan.Same(have, Wanted(endpoints));

    /// <summary>Updates the rules inside the running containers whose rules differ from the table.</summary>
    internal async Task RedirectAsync()
    {
        var outdated = await kernel.Thread.RunAsync(Outdated);
        if (outdated.Count == 0)
            return;
        var problems = await rules.ChangeAsync([.. outdated.Select(one => one.Change)]);
        await kernel.Thread.RunAsync(() =>
        {
            foreach (var ((container, wanted, change), problem) in outdated.Zip(problems))
            {
                container.Addresses = problem is null ? wanted : null;
                container.Ordered = problem is null ? change.Desired : [];
                if (problem is not null)
                    Fail(container, problem);
                else if (VirtualRulesPlan.Lost(change.Actual ?? [], change.Desired) is { IsEmpty: false } gone)
                    lost.Add((container, gone));
            }

            ReportLost();
        });
    }

    /// <summary>Drops the removed addresses from the table. Returns whether there were any, so that the rules must be updated.</summary>
    internal bool DropRemoved()
    {
        var before = table;
        table = before.WithoutLeaving();
        return table != before;
    }

    /// <summary>Returns the containers that still exist, with the backends that are still gone.</summary>
    internal IReadOnlyList<UnrepliedConnections> TakeUnreplied()
    {
        var found = new List<UnrepliedConnections>();
        foreach (var one in lost.GroupBy(one => one.Container, one => one.Backends))
        {
            if (containers.GetValueOrDefault(one.Key.Container.Id) != one.Key)
                continue;
            var backends = one.SelectMany(gone => gone).Except((one.Key.Addresses ?? []).SelectMany(address => address.Backends))
                .ToImmutableArray();
            if (!backends.IsEmpty && Enter(one.Key) is { } ns)
                found.Add(new(ns, backends));
        }

        lost.Clear();
        return found;
    }

    /// <summary>Deletes the conntrack entries of connections that one of the backends never replied to.</summary>
    internal async Task FlushUnrepliedAsync(IReadOnlyList<UnrepliedConnections> unreplied)
    {
        if ((await rules.FlushUnrepliedAsync(unreplied)).OfType<LinuxException>().FirstOrDefault() is { } problem)
            log.ConnectionsNotForgotten(problem.Message);
    }

    public void Dispose() => rules.Dispose();

    private List<Update> Outdated()
    {
        ReportLost(); // removed addresses may still have to be dropped
        state.ContainerFaults = [];
        var outdated = new List<Update>();
        foreach (var file in state.Sandboxes.Values)
        {
            var current = containers[file.Request.Id];
            if (!IsOutdated(file.Request.Id, file.Sandbox.Endpoints) || Enter(current) is not { } ns)
                continue;
            var wanted = Wanted(file.Sandbox.Endpoints);
            var ordered = BackendOrderPlan.Order(current.Addresses ?? [], current.Ordered, wanted, Rotation(file.Sandbox.Endpoints));
            outdated.Add(new(current, wanted, new(ns, current.Addresses is null ? null : current.Ordered, ordered)));
        }

        return outdated;
    }

    /// <summary>Records a failure. The reconciler shows it as a condition, and publishes again.</summary>
    private void Fail(ContainerAddresses container, LinuxException error)
    {
        var name = container.Container.Name;
        state.ContainerFaults = state.ContainerFaults.Add(
            ($"container {name}", $"services' addresses in container {name} may lead to removed tasks: {error.Message}"));
    }

    private void ReportLost()
    {
        if (lost.Count > 0 || !table.Leaving.IsEmpty)
            whenLost();
    }

    private ImmutableArray<VirtualAddress> Wanted(ImmutableArray<EndpointInfo> endpoints) =>
        EjectionPlan.WithoutEjected(table.On(endpoints.Select(endpoint => endpoint.NetworkId)), state.Ejected);

    /// <summary>
    /// Opens a container's namespace; null if it is gone. Must run on the network thread: elsewhere, a later container with the same ID
    /// could be taken for this one.
    /// </summary>
    private SafeFileHandle? Enter(ContainerAddresses container)
    {
        try
        {
            return Namespaces.Open(kernel.NetnsPath(container.Container.Id));
        }
        catch (LinuxException error)
        {
            Fail(container, error);
            return null;
        }
    }

    /// <summary>Containers with consecutive addresses begin with different backends.</summary>
    private static int Rotation(ImmutableArray<EndpointInfo> endpoints) =>
        endpoints is [{ Addresses: [var first, ..] }, ..] ? first.GetAddressBytes()[^1] : 0;

    private sealed record Update(ContainerAddresses Container, ImmutableArray<VirtualAddress> Wanted, VirtualRulesChange Change);

    /// <summary>The virtual addresses in the rules inside a container.</summary>
    private sealed class ContainerAddresses(SandboxRequest container)
    {
        internal SandboxRequest Container { get; } = container;

        /// <summary>Null: unknown, for example after a crash.</summary>
        internal ImmutableArray<VirtualAddress>? Addresses { get; set; }

        /// <summary>The same addresses, with the backends in the order of the rules.</summary>
        internal ImmutableArray<VirtualAddress> Ordered { get; set; } = [];
    }
}
