using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Certificates;

/// <summary>Completes a CA rotation when every node uses a certificate from the new root. Runs while this manager leads.</summary>
internal sealed class RotationLoop(LeaderContext leader, RandomFill random)
{
    internal Task RunAsync(CancellationToken stop)
    {
        RotationPlan? plan = null;
        return new LeaderLoop("the rotation of the CA", StateParts.Members, leader).RunAsync((state, _) =>
        {
            (var before, plan) = (plan, RotationPlan.Build(state, plan));
            if (plan is { Waiting.IsEmpty: true })
                return new([RotationPlan.Finish(state.Security!, Secrets(), leader.Time.GetUtcNow())]);
            if (plan is null && before is { Waiting.IsEmpty: true })
                leader.Log.Rotated();
            else if (plan is not null && plan.Waiting.Count != before?.Waiting.Count)
                leader.Log.RotationWaits(plan.Waiting.Count, state.Nodes.Count, string.Join(", ", plan.Waiting.Take(10)));
            return Decision.Nothing;
        }, stop);
    }

    private byte[] Secrets()
    {
        var bytes = new byte[34];
        random(bytes);
        return bytes;
    }
}
