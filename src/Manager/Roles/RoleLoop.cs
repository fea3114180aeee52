using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Roles;

/// <summary>Puts requested changes of roles into effect while this manager leads.</summary>
internal sealed class RoleLoop(LeaderContext leader, IManagers managers)
{
    /// <summary>Raft's members can change while the state does not, so they are checked at this interval.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    internal Task RunAsync(CancellationToken stop)
    {
        var loop = new LeaderLoop("roles", StateParts.Members, leader);
        var reported = ImmutableArray<string>.Empty;
        return loop.RunStepsAsync(async (state, now) =>
        {
            var (view, at) = (managers.View, leader.Time.GetUtcNow());
            var decision = state.Swarm is null ? new([], null, []) : RolePlan.Plan(state, view, at);
            foreach (var wait in decision.Waits.Except(reported))
            {
                leader.Log.RoleWaits(wait);
                leader.Log.Failures()?.Fail("roles", $"a change of role has to wait: {wait}");
            }

            reported = decision.Waits;
            if (!decision.Commands.IsEmpty)
                return new([new Turn(decision.Commands) { At = at }]);
            if (decision.Remove is { } leaves)
            {
                await RemoveAsync(leaves, stop);
                loop.Wakeup.Set();
            }

            return new([], view.Members.Length > 1 || !reported.IsEmpty ? now + Period : null);
        }, stop);
    }

    private async Task RemoveAsync(ManagerMember member, CancellationToken stop)
    {
        var name = member.Node?.Value ?? $"{member.Key.Value:x}";
        leader.Log.Removing(name);
        await managers.RemoveAsync(member.Key, stop);
        leader.Log.Removed(name);
    }
}
