using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Identifies all that users can change of a stack, so that a confirmed plan does not undo a later change.</summary>
/// <remarks>Apply compares it, so it is made of ids, versions and stored texts, whose form no release changes.</remarks>
public sealed record StackStamp(string Stack, string Digest)
{
    internal static StackStamp Read(ClusterState state, string stack)
    {
        var services =
            from service in state.ServiceIndex.InStack(stack)
            where !service.IsPruned
            select FormattableString.Invariant($"{service.Id.Value} {service.SpecVersion.Index} {service.IsStopped}");
        var payloads = state.Secrets.Values.Concat<StoredPayload>(state.Configs.Values)
            .Where(payload => StackSteps.InStack(payload.Content.Labels, stack)).Select(payload => payload.Id);
        string?[] parts =
        [
            state.Security?.ManagerSecret, // nobody can try passwords against a stamp without it
            .. services.Concat(payloads).Order(StringComparer.Ordinal),
            FormattableString.Invariant($"{state.Deploys.GetValueOrDefault(stack)?.Status.Id}"),
            state.ConfigNamed(BuildWatch.ConfigNameOf(stack))?.Id, state.StackHistories.GetValueOrDefault(stack)?.Text?.Content,
            .. state.StackEnvs.GetValueOrDefault(stack)?.Env ?? [],
        ];
        return new(stack, StackInputs.DigestOf(string.Join('\0', parts)));
    }

    /// <summary>Refuses the entry and returns true if its stack is no longer the expected one.</summary>
    internal static bool RefuseOutdated(Draft draft, ClusterState state, Command command)
    {
        if (command.Expected is not { } expected || Read(state, expected.Stack) == expected)
            return false;
        var message = $"stack {expected.Stack} has changed since this plan was shown, so nothing was changed: ask for a new plan";
        draft.Refuse(RefusalKind.Conflict, message, "", ChangePlan.OutdatedMember);
        return true;
    }
}
