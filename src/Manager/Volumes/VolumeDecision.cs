using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Volumes;

/// <summary>The changes outside of a volume's own records, tasks and nodes after which it has to be planned again.</summary>
[Flags]
internal enum VolumeWaits
{
    None = 0,
    Capacity = 1,
    OtherSlots = 2,
}

/// <summary>The next step of some volumes. Without a step, it says what they wait for.</summary>
/// <param name="Edits">The records after the step. They are stored in one entry.</param>
internal sealed record VolumeDecision(IReadOnlyList<OwnedVolume> Edits, DateTimeOffset? WakeAt = null, VolumeWaits Waits = VolumeWaits.None)
{
    internal static VolumeDecision Nothing { get; } = new([]);

    internal static VolumeDecision Edit(IEnumerable<OwnedVolume> volumes) => new([.. volumes]);

    internal static VolumeDecision WaitFor(VolumeWaits waits, DateTimeOffset? wakeAt = null) => new([], wakeAt, waits);

    /// <summary>This decision if it has a step; else the next plan's, which also waits for what this one waits for.</summary>
    internal VolumeDecision OrElse(Func<VolumeDecision> plan) => Edits.Count > 0 ? this
        : plan() is var next && next.Edits.Count > 0 ? next
        : WaitFor(Waits | next.Waits, Decision.Earlier(WakeAt, next.WakeAt));
}
