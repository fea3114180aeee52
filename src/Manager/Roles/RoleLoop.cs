using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;

namespace Orchestrator.Manager.Roles;

/// <summary>Puts requested changes of roles into effect while this manager leads.</summary>
internal sealed class RoleLoop(Cluster cluster, IManagers managers, TimeProvider time, ILogger log)
{
    /// <summary>
    /// The interval at which the Raft members are checked while the state does not change, and the delay after a failure.
    /// </summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    internal async Task RunAsync(CancellationToken stop)
    {
        var waiter = new StateWaiter(cluster, StateParts.Members, time);
        var reported = ImmutableArray<string>.Empty;
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var state = cluster.Current;
            var view = managers.View;
            var decision = state.Swarm is null ? new([], null, []) : RolePlan.Plan(state, view, time.GetUtcNow());
            foreach (var wait in decision.Waits.Except(reported))
                log.RoleWaits(wait);
            reported = decision.Waits;
            try
            {
                if (!decision.Commands.IsEmpty)
                    await WriteAsync(decision.Commands, stop);
                else if (decision.Remove is { } leaves)
                    await RemoveAsync(leaves, stop);
                else // Raft's members can change while the state does not
                    await waiter.WaitAsync(state, view.Members.Length > 1 || !reported.IsEmpty ? Period : null, stop);
            }
            catch (Exception failure) when (failure is ClusterUnavailableException or ManagersException)
            {
                log.RoleChangeFailed(failure.Message);
                await Task.Delay(Period, time, stop);
            }
        }
    }

    private async Task WriteAsync(ImmutableArray<Command> commands, CancellationToken stop)
    {
        if ((await cluster.ProposeAsync(new Turn(commands) { At = time.GetUtcNow() }, stop)).Refusal is { IsFault: true } refusal)
            throw new ManagersException(refusal.Message);
    }

    private async Task RemoveAsync(ManagerMember member, CancellationToken stop)
    {
        var name = member.Node?.Value ?? $"{member.Key.Value:x}";
        log.Removing(name);
        await managers.RemoveAsync(member.Key, stop);
        log.Removed(name);
    }
}
