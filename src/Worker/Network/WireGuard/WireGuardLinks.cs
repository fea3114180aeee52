using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>
/// The reconciler of this host's WireGuard links. A device has one private key, so each generation of keys has a link of its own, and two
/// exist while the keys are rotated. Only the network thread uses this object.
/// </summary>
/// <param name="folder">Holds the private keys. It exists as long as anything else of WireGuard does.</param>
internal sealed class WireGuardLinks(LinkNames names, WireGuardKernel kernel, string folder, NodeConditions conditions)
{
    private const int MaxNamedPeers = 3;

    private readonly Dictionary<WireGuardGeneration, WireGuardLink> links = [];

    /// <summary>The managers' last table.</summary>
    private volatile TunnelTable table = TunnelTable.None;
    private ulong finished;
    private bool isCleanUpDue = true;
    private string? failure;

    internal WireGuardReport Report { get; } = new(conditions);

    /// <summary>Signalled when the links should be reconciled before the usual time.</summary>
    internal Wakeup Changed { get; } = new();

    internal bool IsIdle => table.WireGuard is null && !isCleanUpDue;

    /// <summary>Whether this host has anything of WireGuard, also from an earlier daemon.</summary>
    internal bool Exists => Directory.Exists(folder);

    /// <summary>Whether the step waits for a handshake, of which WireGuard sends no notification.</summary>
    internal bool AwaitsHandshake => table.WireGuard?.Status.Stage == WireGuardStage.Switching && Next is { Awaited.IsEmpty: false };

    /// <summary>The managers' table, with the choice of each peer's path.</summary>
    internal TunnelTable Paths => WireGuardPathPlan.Plan(table, Next?.Connected ?? []);

    private WireGuardLink? Current => table.WireGuard?.Status.Current is { } generation ? links.GetValueOrDefault(generation) : null;

    private WireGuardLink? Next => table.WireGuard?.Status.Next is { } generation ? links.GetValueOrDefault(generation) : null;

    /// <summary>Creates the links that a table needs, before it is used or reconciled. It is called outside the network thread.</summary>
    /// <param name="next">Null: the table in use.</param>
    internal async Task PrepareAsync(TunnelTable? next, NamespaceThread thread, TimeProvider time)
    {
        foreach (var generation in Generations(next ?? table))
        {
            await kernel.EnsureAsync(names.WireGuard(generation.Port), () =>
            {
                CreateFolder();
                isCleanUpDue = true; // everything may have been removed in the meantime
            }, thread, time);
        }
    }

    /// <summary>Takes over the links of an earlier daemon, or makes them again after a reboot.</summary>
    internal TunnelTable Adopt(TunnelTable stored)
    {
        Report.SetBehindNat(stored.Path?.WireGuard?.CallsOut == true); // until a manager has checked it again
        Use(stored);
        return Paths;
    }

    /// <summary>Replaces the table. Most tables differ only in their containers, and cost nothing here.</summary>
    /// <returns>Whether the links are concerned. Then <see cref="Finish"/> is due when the tunnels use <see cref="Paths"/>.</returns>
    internal bool Use(TunnelTable next)
    {
        var isSame = next.WireGuard == table.WireGuard && (next.WireGuard is null
            || (next.Path == table.Path && Equals(next.Local, table.Local) && next.Paths.SequenceEqual(table.Paths)));
        isCleanUpDue |= next.WireGuard?.Status != table.WireGuard?.Status;
        table = next;
        if (isSame)
            return false;
        Reconcile();
        Changed.Set();
        return true;
    }

    /// <summary>Makes the links and their peers match the table.</summary>
    internal void Reconcile()
    {
        failure = null;
        var wanted = Generations(table);
        foreach (var former in links.Keys.Except(wanted).ToList())
            links.Remove(former);
        if (wanted.Count == 0)
            return;
        Attempt(() =>
        {
            CreateFolder();
            kernel.Protect(table);
        });
        foreach (var generation in failure is null ? wanted : [])
        {
            var keyPath = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{generation.Id}.key"));
            links.TryAdd(generation, new(generation, names.WireGuard(generation.Port), keyPath, kernel));
            Attempt(() => links[generation].Reconcile(table));
        }

        // One route serves all peers, so a rotation moves it when the last of them is connected.
        var isNextUsed = Current is null || (table.WireGuard!.Status.Stage == WireGuardStage.Switching
            && Next is { Index: not 0, Awaited.IsEmpty: true });
        if ((isNextUsed ? Next : Current) is { Index: not 0 } used)
            Attempt(() => kernel.RouteTo(used.Index));
    }

    /// <summary>Removes what the table no longer has, and reports the step.</summary>
    /// <param name="areTunnelsSet">Whether the tunnels use <see cref="Paths"/>.</param>
    internal void Finish(bool areTunnelsSet)
    {
        if (isCleanUpDue)
            Attempt(CleanUp);
        conditions.Set(ConditionTypes.EncryptionFailing, "", failure is null ? null : $"WireGuard does not work on this node: {failure}");
        if (table.WireGuard?.Status is not { } status)
        {
            finished = 0;
            Report.SetStatus(null);
            return;
        }

        var isSwitchingOff = status is { Stage: not WireGuardStage.Settled, Next: null };
        var isDone = failure is null && areTunnelsSet && table.Path?.Inner is not null && !AwaitsHandshake;
        if (isDone || isSwitchingOff || table.Local is null)
            finished = status.Step;
        Report.SetStatus(new()
        {
            Step = finished, Implementation = (Current ?? Next)?.Implementation, Current = Current?.Key, Next = Next?.Key,
        });
    }

    /// <summary>Raises or clears the condition that names the peers for which the step waits.</summary>
    internal void ReportAwaited(bool isOverdue)
    {
        var awaited = isOverdue && Next is { } next ? next.Awaited : [];
        var named = string.Join(", ", awaited.Take(MaxNamedPeers).Select(path => path.Endpoint));
        var more = awaited.Length > MaxNamedPeers ? $" and {awaited.Length - MaxNamedPeers} more" : "";
        conditions.Set(ConditionTypes.EncryptionFailing, "handshake", awaited.IsEmpty ? null
            : $"no WireGuard handshake with {named}{more}: allow UDP port {table.WireGuard!.Status.Next!.Port} between the nodes, "
                + "in both directions and in every firewall on the way");
    }

    /// <summary>Another program may have changed a link, or a process may have ended.</summary>
    internal void Suspect(bool areRulesDamaged)
    {
        if (areRulesDamaged)
            kernel.InvalidateRules();
        if (!IsIdle)
            Changed.Set();
    }

    /// <summary>Removes everything, also what an earlier daemon has made.</summary>
    internal void RemoveAll()
    {
        Use(TunnelTable.None);
        CleanUp();
    }

    private static List<WireGuardGeneration> Generations(TunnelTable from) => from is { Local: not null, WireGuard.Status: { } status }
        ? [.. new[] { status.Current, status.Next }.OfType<WireGuardGeneration>()]
        : [];

    private void CreateFolder() =>
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    private void CleanUp()
    {
        if (Exists && Generations(table).Count == 0)
        {
            kernel.RemoveAll();
            FileTree.Delete(folder);
        }
        else if (links.Count > 0)
        {
            kernel.RemoveLinks([.. links.Values.Select(link => link.Name)]);
            var used = links.Values.Select(link => link.KeyPath);
            foreach (var key in Directory.GetFiles(folder, "*.key").Except(used, StringComparer.Ordinal))
                File.Delete(key);
        }

        isCleanUpDue = false;
    }

    private void Attempt(Action change)
    {
        try
        {
            change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            failure ??= error.Message;
        }
    }
}
