using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the parts of commands that concern the encryption between nodes.</summary>
internal static class WireGuardSteps
{
    /// <summary>A new cluster has no traffic to keep, so its encryption is in force from the start.</summary>
    internal static Swarm Init(Draft draft, Swarm swarm) => swarm.Spec.WireGuard is { Enabled: true } config
        ? swarm with { WireGuard = new() { Step = 1, Current = new(1, config.Port), Since = draft.At, ForceRotate = config.ForceRotate } }
        : swarm;

    /// <summary>Stock clients post the settings back without the member.</summary>
    internal static SwarmSpec KeepSettings(Draft draft, SwarmSpec wanted, SwarmSpec before) => wanted with
    {
        WireGuard = draft.Has(ApplyChanges.WireGuardRecords) ? wanted.WireGuard ?? before.WireGuard : before.WireGuard,
    };

    internal static void Advance(Draft draft, AdvanceWireGuard command)
    {
        if (command.Status?.Step == (draft.Swarm!.WireGuard?.Step ?? 0) + 1)
            draft.Record(draft.Swarm with { WireGuard = command.Status });
    }

    /// <summary>Gives a node that has reported its part in the encryption its address inside WireGuard.</summary>
    internal static (Node Node, NodeDescription Description) Register(Draft draft, Node node, NodeDescription description)
    {
        if (!draft.Has(ApplyChanges.WireGuardRecords))
            return (node, description with { WireGuard = null, IsBehindNat = null });
        var isDue = description.WireGuard is not null && node.WireGuardAddr is null;
        return (isDue ? node with { WireGuardAddr = WireGuardNodes.FreeAddress(draft.Nodes.Values) } : node, description);
    }
}
