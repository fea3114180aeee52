using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Manager.Encryption;

/// <summary>
/// Plans the next step of the cluster's encryption. Switching it on, rotating the keys and switching it off are the same change from one
/// path to the next: every node accepts the next path before any node sends on it, and the former path closes when no node sends on it.
/// </summary>
internal static class WireGuardPlan
{
    /// <returns>The next status, or null and the time at which to ask again although nothing has changed.</returns>
    internal static (WireGuardStatus? Next, DateTimeOffset? WakeAt) Plan(Swarm swarm, IEnumerable<Node> nodes, DateTimeOffset now)
    {
        var (config, status) = (swarm.Spec.WireGuard ?? new(), swarm.WireGuard ?? new());
        var next = status with { Step = status.Step + 1 };
        var isEnding = status is { Stage: not WireGuardStage.Settled, Next: null };
        if (!config.Enabled && !isEnding)
            return (SwitchOff(next), null);
        // No node sends on the next link yet, so it can get another port, as when a program on one host has this one.
        if (status is { Stage: WireGuardStage.Keying, Next: { } planned } && planned.Port - config.Port is not (0 or 1))
            return (Begin(next, config), null);
        if (status.Stage != WireGuardStage.Settled && WireGuardProgress.Missing(status, nodes).Any())
            return (null, null);
        if (status.Stage == WireGuardStage.Switching)
            return (next with { Stage = WireGuardStage.Settled, Current = status.Next, Next = null, Since = now }, null);
        if (status.Stage == WireGuardStage.Accepting)
            return (next with { Stage = WireGuardStage.Switching }, null);
        if (status.Stage == WireGuardStage.Keying)
            return (next with { Stage = WireGuardStage.Accepting }, null);
        if (WireGuardProgress.Matches(status, config) && now < status.Since + config.KeyExpiry)
            return (null, status.Since + config.KeyExpiry);
        return (Begin(next, config), null);
    }

    private static WireGuardStatus Begin(WireGuardStatus next, WireGuardConfig config) => next with
    {
        Stage = WireGuardStage.Keying, ForceRotate = config.ForceRotate,
        Next = new(next.Step, next.Current?.Port == config.Port ? config.Port + 1 : config.Port),
    };

    /// <summary>It waits for no unfinished step, so that it is the way out of one that a node cannot finish.</summary>
    private static WireGuardStatus? SwitchOff(WireGuardStatus next) => next switch
    {
        { HasLinks: false } => null,
        // All nodes still accept plain VXLAN, and some may send on the new links.
        { Current: null } => next with { Stage = WireGuardStage.Switching, Current = next.Next, Next = null },
        _ => next with { Stage = WireGuardStage.Accepting, Next = null },
    };
}
