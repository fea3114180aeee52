using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Repeats the <see cref="ForeignDataPlan"/> on the leader, for one command at a time. Two requests that arrive together have each been
/// planned without the other.
/// </summary>
/// <param name="fresh">The state with every entry that is committed, also those of an earlier leader.</param>
internal sealed class ForeignDataAdmission(Func<CancellationToken, Task<ClusterState>> fresh)
{
    private readonly AsyncLock order = new();

    /// <param name="write">Completes when the command is applied.</param>
    internal async Task<Outcome> WriteAsync(Command command, Func<Task<Outcome>> write, CancellationToken stop)
    {
        using (await order.AcquireAsync(stop))
        {
            var state = await fresh(stop);
            var problems = new ForeignDataPlan(state, CommandApplier.DryRun(state, command).State).Check().ToList();
            return problems.Count == 0 ? await write() : new(state.Index, new(RefusalKind.Conflict, problems));
        }
    }
}
