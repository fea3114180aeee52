using Orchestrator.Manager.Leadership;
using Orchestrator.Manager.SharedFolders;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Volumes.Leadership;

/// <summary>A late stage of a turn: plans the claims of slots and the steps of volumes.</summary>
/// <param name="apply">Adds commands to the turn, which moves the queue to the state after them.</param>
internal sealed class VolumeStage(WorkQueue queue, DateTimeOffset now, IdSource ids, Action<IEnumerable<Command>> apply)
{
    internal void Serve(WorkKey key)
    {
        var state = queue.State;
        VolumeDecision decision;
        if (key is VolumeUserKey { User: var user })
        {
            foreach (var name in state.VolumeIndex.UsedBy(user))
                queue.Volumes.Add(name);
            decision = ClaimPlan.Plan(state, user, ids);
        }
        else
        {
            var name = ((VolumeKey)key).Name;
            decision = state.Volumes.TryGetValue(name, out var volume)
                ? VolumeGroupPlan.Plan(new(state, volume), now)
                : SharePlan.Create(state, name, ids);
        }

        if (decision.Edits.Count > 0)
        {
            Invariant.Assert(decision.Edits.All(edit => VolumeEdits.IsValid(state, edit)), "a volume's roles change only by its protocol");
            apply([new EditVolumes(decision.Edits, ids.Next()) { At = now }]); // the edit brings the key back
            return;
        }

        queue.AddAt(decision.WakeAt, key);
        if (decision.Waits.HasFlag(VolumeWaits.Capacity))
            queue.AddAfter(Resource.Capacity, key);
        if (decision.Waits.HasFlag(VolumeWaits.OtherSlots))
            queue.AddAfter(Resource.Volumes, key);
    }
}
