using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Users.State;

/// <summary>Writes clients' commands on the leader, each with a <see cref="RightsVerdict"/> if a policy concerns it.</summary>
/// <remarks>
/// <see cref="RightsFence"/> makes this safe. The lock only ensures progress: other clients wait, so the second attempt follows none of
/// their entries.
/// </remarks>
/// <param name="write">Takes the JSON of a command that another manager has sent.</param>
internal sealed class RightsAdmission(
    Func<ClusterState> current, Func<Command, ReadOnlyMemory<byte>?, CancellationToken, Task<Outcome>> write, ILogger? log)
{
    private const int MaxAttempts = 10;

    private readonly AsyncLock order = new();

    internal async Task<Outcome> WriteAsync(Command command, ReadOnlyMemory<byte>? json, CancellationToken stop)
    {
        using (await order.AcquireAsync(stop))
        {
            // The object may hold more than its JSON, and another manager's JSON more than the object. The entry must be what was judged.
            if (RightsFence.NeedsVerdict(current(), command) || ReferencePolicy.Concerns(current(), command))
                return await JudgeAndWriteAsync(EntryCodec.ReadCommand(EntryCodec.Write(default, command)), stop);
        }

        return await write(command, json, stop);
    }

    /// <summary>A refusal is written too: only Apply knows that the state was not stale, and that the request is no repeat.</summary>
    private async Task<Outcome> JudgeAndWriteAsync(Command command, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var state = current();
            var dryRun = CommandApplier.DryRun(state, command);
            if (dryRun.Fault is { } fault)
                log?.EntryFaulted(fault, dryRun.Outcome.Index, command.GetType().Name);
            var outcome = await write(command with { Verdict = new(state.Index, dryRun.Outcome.Refusal) }, null, stop);
            if (!ReferenceEquals(outcome.Refusal, RightsFence.Outdated) || attempt == MaxAttempts)
                return outcome;
        }
    }
}
