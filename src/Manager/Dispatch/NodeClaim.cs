using Orchestrator.Shared.Model;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.Dispatch;

/// <summary>The result of a host's request for a node's session.</summary>
internal enum ClaimVerdict
{
    Accepted,

    /// <summary>The host takes the node back from one that got it while this host was out of touch.</summary>
    Returned,

    /// <summary>Another host has the node, and may still run. The caller asks again.</summary>
    Contested,

    /// <summary>Another host has the node, and has sent heartbeats since the caller first asked.</summary>
    Clone,
}

/// <summary>
/// Decides which host is a node, during one term of leadership, and lists the node's clones. Protected by the session table's lock. It has
/// no clock: callers pass the time.
/// </summary>
internal sealed class NodeClaim
{
    /// <summary>A refused clone calls every 10 s.</summary>
    internal static readonly TimeSpan CloneTimeout = TimeSpan.FromSeconds(35);

    /// <summary>After this time the successor's writes count for more than the return of the host that it has replaced.</summary>
    internal static readonly TimeSpan ReturnWindow = TimeSpan.FromMinutes(1);

    /// <summary>One heartbeat may have been on its way when the host stopped, or changed its address.</summary>
    private const int ProvingHeartbeats = 2;

    /// <summary>A host that runs is heard in one period and this time, also while it is busy.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    /// <summary>The same for a host that has announced the stop of its daemon, and whose tasks run on.</summary>
    private static readonly TimeSpan RestartMargin = TimeSpan.FromSeconds(30);

    /// <summary>By address: the holder's <see cref="heartbeats"/> at the first request from there.</summary>
    private readonly Dictionary<string, int> rivals = new(StringComparer.Ordinal);

    private readonly List<NamedClone> clones;
    private NodeBoot? holder;
    private TimeSpan? heardAt;
    private int heartbeats;
    private string? replacedBoot;
    private TimeSpan returnsUntil;

    /// <param name="node">The stored node, with the host and the clones that the last leader knew.</param>
    /// <param name="heardAt">The time from which that host's silence counts; null: it is not waited for.</param>
    internal NodeClaim(Node node, TimeSpan? heardAt, TimeSpan now)
    {
        (holder, this.heardAt) = (node.Description?.Boot, heardAt);
        clones = [.. node.Status.Conditions.Where(c => c.Type == ConditionTypes.NodeCloned).Select(c => new NamedClone(c, now))];
    }

    /// <summary>The address of the host that has the node.</summary>
    internal string Address => holder?.Address ?? "";

    /// <param name="boot">Null: the host runs a release that is always accepted.</param>
    /// <param name="hasSession">The holder's session is open.</param>
    /// <param name="stage">The stage of the holder's planned stop.</param>
    internal ClaimVerdict Judge(NodeBoot? boot, bool hasSession, StopStage stage, TimeSpan now, TimeSpan period)
    {
        if (boot is null || holder is null)
            return Accept(boot, ClaimVerdict.Accepted, now);
        if (boot.Id == replacedBoot && now < returnsUntil)
            return Accept(boot, ClaimVerdict.Returned, now);
        var mayRun = stage != StopStage.Tasks && now - heardAt < period + (stage == StopStage.Daemon ? RestartMargin : Margin);
        if (!mayRun || !IsRival(boot, holder, hasSession))
            return Accept(boot, ClaimVerdict.Accepted, now);
        if (rivals.Count > ConditionLimits.MaxCount)
            rivals.Clear();
        rivals.TryAdd(boot.Address, heartbeats);
        if (heartbeats - rivals[boot.Address] < ProvingHeartbeats)
            return ClaimVerdict.Contested;
        rivals.Remove(boot.Address);
        return ClaimVerdict.Clone;
    }

    /// <param name="boot">The holder's present one, whose address may have changed during its session.</param>
    internal void Heard(NodeBoot? boot, TimeSpan now) => (holder, heardAt, heartbeats) = (boot, now, heartbeats + 1);

    /// <summary>The holder's session has ended. Its daemon may be restarting.</summary>
    internal void Closed(TimeSpan now) => heardAt = now;

    internal void AddClone(string address, TimeSpan now, DateTimeOffset since)
    {
        var known = clones.Find(clone => clone.Condition.Subject == address);
        if (known is not null)
            clones.Remove(known);
        if (clones.Count < ConditionLimits.MaxPerType)
            clones.Add(new(known?.Condition ?? Describe(address, since), now));
    }

    /// <summary>The conditions that name the clones that still call.</summary>
    internal IReadOnlyList<NodeCondition> ListClones(TimeSpan now)
    {
        if (clones.Count == 0)
            return [];
        clones.RemoveAll(clone => now - clone.HeardAt > CloneTimeout);
        return [.. clones.Select(clone => clone.Condition)];
    }

    private static NodeCondition Describe(string address, DateTimeOffset since) => new()
    {
        Type = ConditionTypes.NodeCloned, Subject = address, Since = since,
        Message = $"the host at {address} has this node's identity, as a server made from its snapshot has. It is refused, and runs no "
            + "tasks. Switch that host off, or run \"orch swarm leave --force\" there and join it as a new node",
    };

    /// <summary>A new boot at the holder's address is a reboot, but a boot that was replaced has outlived its successor's start.</summary>
    private bool IsRival(NodeBoot boot, NodeBoot held, bool hasSession) => boot.Id == held.Id
        ? hasSession && boot.Address != held.Address
        : boot.Id == replacedBoot || boot.Address != held.Address;

    private ClaimVerdict Accept(NodeBoot? boot, ClaimVerdict verdict, TimeSpan now)
    {
        if (boot?.Id != holder?.Id)
            (replacedBoot, returnsUntil) = (holder?.Id, verdict == ClaimVerdict.Returned ? now : now + ReturnWindow);
        (holder, heardAt) = (boot, now);
        rivals.Clear();
        return verdict;
    }

    private sealed record NamedClone(NodeCondition Condition, TimeSpan HeardAt);
}
