using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Finds the stack that a name such as <c>shop_web</c> is named after.</summary>
/// <remarks>Apply depends on the results, so a change here needs a capability.</remarks>
internal static class StackNames
{
    internal static string? FromLabels(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    /// <summary>Of the stacks <c>shop</c> and <c>shop_eu</c>, the longer one has <c>shop_eu_web</c>.</summary>
    /// <param name="others">Stacks that count although the state may not have them.</param>
    internal static string? FromName(ClusterState state, string name, params IReadOnlyList<string> others)
    {
        for (var end = name.LastIndexOf('_'); end > 0; end = name.LastIndexOf('_', end - 1))
        {
            var stack = name[..end];
            if (others.Contains(stack, StringComparer.Ordinal) || state.StackHistories.ContainsKey(stack) || HasServices(state, stack)
                || HasDeployer(state, stack))
                return stack;
        }

        return null;
    }

    internal static bool HasServices(ClusterState state, string stack) => state.ServiceIndex.InStack(stack).Any();

    internal static bool HasDeployer(ClusterState state, string stack) => ListDeployers(state, stack).Any();

    internal static IEnumerable<UserSpec> ListDeployers(ClusterState state, string stack) =>
        state.Users.Values.Select(stored => PatternRights.WithPreviews(stored.User.Spec, state)).Where(user => user.HasStack(stack));
}
