using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>A change of the rules for virtual addresses in one container.</summary>
/// <param name="Namespace">Closed after the change.</param>
/// <param name="Actual">The addresses in the rules now; null: unknown.</param>
internal sealed record VirtualRulesChange(
    SafeFileHandle Namespace, ImmutableArray<VirtualAddress>? Actual, ImmutableArray<VirtualAddress> Desired);

/// <summary>The connections of one container that may be waiting for backends that died.</summary>
internal sealed record UnrepliedConnections(SafeFileHandle Namespace, ImmutableArray<IPAddress> Backends);

/// <summary>
/// Changes the rules inside running containers, on a thread of its own. Closing a netlink socket that has deleted something waits for a
/// grace period of the kernel (15 ms). So all sockets are closed together afterwards, when one period has passed for all of them and no
/// caller waits.
/// </summary>
internal sealed class ContainerRules : IDisposable
{
    private readonly NamespaceThread thread = new("orch services");
    private Task closing = Task.CompletedTask;

    /// <summary>Changes each container in one transaction for each family. Returns the error of each, or null.</summary>
    internal Task<IReadOnlyList<LinuxException?>> ChangeAsync(IReadOnlyList<VirtualRulesChange> containers)
        => VisitAsync([.. containers.Select(container => new Visit(container.Namespace, socket => Change(socket, container)))]);

    /// <summary>
    /// Deletes the conntrack entries of connections that one of the backends never replied to, so that the rules decide again.
    /// </summary>
    internal Task<IReadOnlyList<LinuxException?>> FlushUnrepliedAsync(IReadOnlyList<UnrepliedConnections> containers)
        => VisitAsync([.. containers.Select(container => new Visit(container.Namespace, socket =>
        {
            foreach (var backend in Conntrack.Known(socket, container.Backends))
                Conntrack.FlushUnrepliedTo(socket, NftExpressions.Tcp, backend);
        }))]);

    public void Dispose()
    {
        thread.Dispose();
        closing.GetAwaiter().GetResult();
    }

    private static void Change(NetlinkSocket netfilter, VirtualRulesChange container)
    {
        foreach (var family in IpFamilies.Both)
        {
            var desired = VirtualRulesPlan.InFamily(container.Desired, family);
            ImmutableArray<VirtualAddress>? actual = container.Actual is { } known ? VirtualRulesPlan.InFamily(known, family) : null;
            var isUnused = family == AddressFamily.InterNetworkV6 && actual is null && desired.IsEmpty && !NetSysctl.HasIpv6;
            if (!isUnused && (actual is not { } present || !VirtualRulesPlan.Same(present, desired)))
                Change(netfilter, family, container with { Actual = actual, Desired = desired });
        }
    }

    private static void Change(NetlinkSocket netfilter, AddressFamily family, VirtualRulesChange container)
    {
        var gone = VirtualRulesPlan.Lost(container.Actual ?? [], container.Desired);
        // A program in the container may have changed the rules. Then all of them are written again.
        if (netfilter.TryExecute(VirtualRules.Change(family, container.Actual, container.Desired)) is not null)
            netfilter.Execute(VirtualRules.Change(family, actual: null, container.Desired));
        else if (!container.Desired.IsEmpty)
            gone = VirtualRules.TakeWithDatagrams(netfilter, gone);
        foreach (var lost in Conntrack.Known(netfilter, gone))
        {
            Conntrack.FlushTo(netfilter, NftExpressions.Udp, lost);
            Conntrack.FlushTo(netfilter, family.Icmp(), lost);
        }
    }

    private async Task<IReadOnlyList<LinuxException?>> VisitAsync(IReadOnlyList<Visit> visits)
    {
        if (visits.Count == 0)
            return [];
        var used = new List<IDisposable>();
        try
        {
            return await thread.RunAsync(() => Go(visits, used));
        }
        finally
        {
            closing = thread.RunAsync(() => used.ForEach(item => item.Dispose()));
        }
    }

    private static List<LinuxException?> Go(IReadOnlyList<Visit> visits, List<IDisposable> used)
    {
        using var home = Namespaces.OpenCurrent();
        try
        {
            return [.. visits.Select(visit => TryVisit(visit, used))];
        }
        finally
        {
            Namespaces.EnterNetwork(home);
        }
    }

    private static LinuxException? TryVisit(Visit visit, List<IDisposable> used)
    {
        used.Add(visit.Namespace);
        try
        {
            Namespaces.EnterNetwork(visit.Namespace);
            var netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
            used.Add(netfilter);
            visit.Work(netfilter);
            return null;
        }
        catch (LinuxException error)
        {
            return error;
        }
    }

    private readonly record struct Visit(SafeFileHandle Namespace, Action<NetlinkSocket> Work);
}
