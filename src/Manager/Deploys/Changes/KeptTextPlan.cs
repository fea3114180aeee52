using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Keeps the file of a pasted deploy. Whether that file is current is read from the stack itself, so no other command has to know of it.
/// </summary>
internal static class KeptTextPlan
{
    /// <summary>Null if the kept text stays as it is.</summary>
    /// <param name="after">The state after the deploy's dry run, which has all its steps.</param>
    internal static KeptText? Plan(ClusterState before, ClusterState after, DeployStack deploy)
    {
        if (deploy.Spec.Inputs?.Text is not { Length: > 0 and <= StackInputs.MaxTextCharacters } content)
            return null;
        var text = new KeptText(content, Digest(after, deploy.Name, deploy.Spec.OnFailure, deploy.Spec.IsProtected));
        var kept = before.StackHistories.GetValueOrDefault(deploy.Name)?.Text;
        var isKept = kept is not null && text == kept with { DeployId = null };
        return isKept && !IsUnfinished(before.Deploys.GetValueOrDefault(deploy.Name)) ? null : text;
    }

    /// <summary>Completes the inputs of a response.</summary>
    internal static StackInputs AddTo(StackInputs inputs, ClusterState state, string stack)
    {
        inputs = inputs with { KeepsText = true };
        if (state.StackHistories.GetValueOrDefault(stack) is not { Text: { } newest } history)
            return inputs;
        var last = state.Deploys.GetValueOrDefault(stack);
        var present = Digest(state, stack, last?.OnFailure, last?.IsProtected);
        var current = IsUnfinished(last) && last!.Status.Id == newest.DeployId
            ? newest
            : (history.FormerTexts ?? []).Prepend(newest).FirstOrDefault(text => text.StackDigest == present);
        return inputs with { Text = (current ?? newest).Content, IsTextCurrent = current is not null };
    }

    /// <summary>Such a deploy has applied a part of its file, which its user has to correct.</summary>
    private static bool IsUnfinished(StoredDeploy? deploy) =>
        deploy?.Status is { State: DeployState.Preparing or DeployState.Migrating } or { State: DeployState.Failed, Step.IsEarly: true };

    private static string Digest(ClusterState state, string stack, DeployFailureAction? onFailure, bool? isProtected)
    {
        var items = StackHistory.ReadItems(state, stack).OrderBy(item => item.Key, StringComparer.Ordinal)
            .Select(item => item.Service is { } service ? Digest(service.Spec) : item.Id);
        return StackInputs.DigestOf($"{onFailure == DeployFailureAction.Rollback} {isProtected == true} {string.Join(' ', items)}");
    }

    /// <summary>A restart changes nothing that a file states.</summary>
    private static string Digest(ServiceSpec spec) =>
        ModelJson.Digest(SpecEquivalence.Plain(spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = 0 } }));
}
