using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>Ties a person's confirmation of a stack's change to the plan that the person has seen.</summary>
/// <remarks>The stamp says that the stack is the same. The digest also notices the rest, such as a tag that has moved.</remarks>
internal static class ShownPlan
{
    /// <summary>The command with the request's stamp, which Apply compares.</summary>
    internal static Command Expect(ClusterState state, ApiRequest request, Command command) =>
        FindStack(state, command) is { } stack && request.Query("stamp") is { Length: > 0 } stamp
            ? command with { Expected = new(stack, stamp) }
            : command;

    internal static ChangePlan AddTo(ChangePlan plan, ClusterState before, Command command) => FindStack(before, command) is { } stack
        ? plan with { Stamp = StackStamp.Read(before, stack).Digest, Digest = Digest(plan) }
        : plan;

    internal static List<Problem> Check(ChangePlan plan, ApiRequest request) =>
        request.Query("digest") is { Length: > 0 } shown && shown != Digest(plan)
            ? [new("", "the plan has changed since it was shown, so nothing was changed: ask for a new plan")
            {
                Member = ChangePlan.OutdatedMember,
            }]
            : [];

    /// <summary>Null for other commands, and while a manager could not compare a stamp.</summary>
    private static string? FindStack(ClusterState state, Command command) => command switch
    {
        _ when !ApplyRules.IsInForce(state, ClusterCapabilities.ConfirmedChanges) => null,
        DeployStack deploy => deploy.Name,
        RestoreStack restore => restore.Name,
        _ => null,
    };

    /// <summary>Restarts are left out: in a crash loop, they differ from one second to the next.</summary>
    private static string Digest(ChangePlan plan) => StackInputs.DigestOf(ModelJson.Digest(new ChangePlan
    {
        Changes =
        [
            .. from change in plan.Changes
               where change.Action != StackAction.Unchanged
               select change with { ReplacesTasks = false, StartsAgain = false },
        ],
        Notices = [.. plan.Losses.Select(loss => loss.Key)],
    }));
}
