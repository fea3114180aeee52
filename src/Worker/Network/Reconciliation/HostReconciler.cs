using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.Kernel;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Ports;
using Orchestrator.Worker.Network.State;

namespace Orchestrator.Worker.Network.Reconciliation;

/// <summary>
/// The reconciler of the host's network: it compares the kernel's state with the wanted one and repairs the difference, whoever caused it.
/// Only the network thread uses this object.
/// </summary>
internal sealed class HostReconciler(HostState state, HostKernel kernel, PortForwarding ports, NodeConditions conditions, ILogger log)
{
    private readonly LinkReconciler links = new(state, kernel);

    /// <summary>The generation of all packet rules on the host when they were last checked.</summary>
    private uint generation;
    private bool areRulesDamaged;

    /// <summary>False while only this instance's own changes, such as those for each new task, have raised the generation.</summary>
    private bool mayRulesDiffer = true;
    private bool isFailing;

    /// <summary>The number of objects that have been repaired.</summary>
    internal long Repairs { get; private set; }

    /// <summary>
    /// Reconciles what may have changed. Without a notification or an earlier failure, that is only what the kernel does not report: some
    /// sysctls.
    /// </summary>
    /// <param name="suspected">What to compare in any case.</param>
    internal void Reconcile(HostChanges suspected)
    {
        var changes = suspected | kernel.Monitor.Drain(kernel.Tunnels.Table);
        if (changes.HasFlag(HostChanges.OwnRules))
        {
            areRulesDamaged = true;
            kernel.Tunnels.InvalidateRules();
            kernel.FastPath.Invalidate();
            kernel.Ingress.Invalidate();
            kernel.Access.Invalidate();
        }

        var isSuspected = (changes & ~HostChanges.Rules) != HostChanges.None;
        if (isSuspected)
            kernel.WireGuard.Suspect(changes.HasFlag(HostChanges.OwnRules));
        var isFull = isSuspected || isFailing || kernel.Tunnels.IsFailing;
        mayRulesDiffer |= isFull || changes.HasFlag(HostChanges.Rules);
        var report = Pass(isFull);
        if (report.Failures.Count > 0)
            report = Pass(isFull: true); // the other program may have been in the middle of its change
        isFailing = report.Failures.Count > 0;
        conditions.SetAll(ConditionTypes.NetworkBroken, [.. report.Failures, .. state.ContainerFaults]);
    }

    private RepairReport Pass(bool isFull)
    {
        var report = new RepairReport();
        report.Run("the rules about who may connect", () => kernel.Access.Reconcile(state));
        if (state.Bridged.Any())
        {
            // The rules first: they separate the networks.
            report.Run("the set of packet rules", ReconcileRules);
            report.Run("the table that closes denied ports", kernel.Bridges.Foreign.Denials.Reconcile);
            if (isFull)
            {
                report.Run("forwarding", ports.EnableForwarding);
                report.Run("the host's links", () => links.Reconcile(report));
                report.Run("the neighbour entries of linked containers", ports.RestoreLinks);
                report.Run("the routing rules", () => report.Failures.AddRange(ForeignRouting.Find(state, kernel)));
            }

            report.Run("the isolation of the ingress network", () => kernel.Ingress.Reconcile(state));
            report.Run("the rules of the node's public address", ports.FollowPublicAddress);
            foreach (var network in state.Bridged)
                report.Run($"a sysctl of bridge {network.Bridge}", () => BridgeKernel.EnsureSettings(network.Bridge));
            foreach (var family in ports.Families)
                report.Run("the size of the neighbour table", () => NeighbourTable.Raise(family));
        }

        if (isFull)
        {
            report.Run("the tunnels to other nodes", () => kernel.Tunnels.Reconcile(state.Bridges));
            kernel.Monitor.MeshIndex = kernel.Bridges.FindLink(kernel.Names.Tunnel(TunnelEntries.MeshId))?.Index ?? 0;
        }

        report.Run("a sysctl of the tunnels", kernel.Tunnels.EnsureSettings);
        Repairs += report.Repaired.Count;
        if (report.Repaired.Count > 0)
            log.NetworkRepaired(string.Join(", ", report.Repaired.Take(10)), report.Repaired.Count);
        return report;
    }

    /// <summary>A firewall that is loaded again removes what was added to it, and often all other rules too.</summary>
    private bool ReconcileRules()
    {
        var now = kernel.Bridges.RulesGeneration();
        if ((now == generation || !mayRulesDiffer) && !areRulesDamaged)
            return false;
        var isDamaged = areRulesDamaged || !ports.Families.All(kernel.Bridges.HasRules);
        if (isDamaged)
        {
            kernel.Bridges.Foreign.Denials.Restore(); // before the ports open again
            ports.Restore();
        }

        areRulesDamaged = false;
        kernel.Bridges.AdmitThroughForeignRules(state.NamedBridges, log);
        mayRulesDiffer = false;
        generation = now; // as it was before the check, so that a change during the check is not missed
        return isDamaged;
    }
}
