using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Networking;

/// <summary>The rules for the progress of the cluster's encryption, shared by the leader and by the commands that wait for it.</summary>
public static class WireGuardProgress
{
    /// <summary>The nodes that have to finish the step and have not.</summary>
    /// <remarks>
    /// The containers of a silent node may still run, and would be cut off, so the switch to encryption waits for it. A rotation does not,
    /// or one lost host would keep all keys in use for ever. Neither does it wait for a node whose current link has never worked.
    /// </remarks>
    public static IEnumerable<Node> Missing(WireGuardStatus status, IEnumerable<Node> nodes) => nodes.Where(node =>
        (node.Status.State != NodeState.Down || (status is { Current: null, Next: not null } && node.Status.SilentSince is not null))
        && !(status is { Current: not null, Next: not null } && node.Description?.WireGuard is { Current: null, Next: null })
        && (status.HasLinks ? node.Description?.WireGuard?.Step != status.Step : node.Description?.WireGuard is not null));

    /// <summary>Whether the current path is the one that the settings ask for, whatever the age of its keys.</summary>
    public static bool Matches(WireGuardStatus status, WireGuardConfig config) => config.Enabled
        ? status.Current is { } current && current.Port - config.Port is 0 or 1 && status.ForceRotate == config.ForceRotate
        : status.Current is null;

    /// <summary>The state in a few words, for the operator.</summary>
    public static string Describe(WireGuardStatus? status) => status switch
    {
        null or { HasLinks: false } => "off",
        { Stage: WireGuardStage.Settled } => "on",
        { Current: null } => "switching on",
        { Next: null } => "switching off",
        _ => "on, rotating keys",
    };
}
