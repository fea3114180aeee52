using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides what a deployer may do with a stack's lifetime. A suspended preview may have an ordinary stack's data, so only an admin resumes
/// its expiry or deletes that data, also if a deployer has the stack by name.
/// </summary>
internal static class LifetimeRights
{
    internal static string? Refuse(ClusterState state, UserSpec user, Command command) => command switch
    {
        _ when user.Role != UserRole.Deployer => null,
        DeployStack { Spec.ExpireAfter: null } deploy => RefuseOrdinary(state, user, deploy.Name),
        DeployStack deploy => RefuseSuspended(state, user, deploy.Name),
        RepeatDeploy { ExpireAfter: not null } repeat => RefuseSuspended(state, user, repeat.Stack),
        RemoveStack { RemovesPreview: true } removal => RefuseSuspended(state, user, removal.Name),
        _ => null,
    };

    /// <summary>Null unless the stack is a suspended preview that was the user's. Others learn nothing about it.</summary>
    internal static string? RefuseSuspended(ClusterState state, UserSpec user, string stack)
    {
        if (state.Lifetimes.GetValueOrDefault(stack) is not { IsSuspended: true })
            return null;
        var name = ShellQuoting.Quote(stack);
        return user.HasStack(stack) || user.MatchesPattern(stack)
            ? $"preview {stack} is suspended, because the cluster was restored and its data may be another stack's: an admin resumes it "
                + $"with \"orch stack deploy --expire 7d {name}\", or deletes it with \"orch stack rm --volumes {name}\""
            : null;
    }

    internal static string? RefuseOrdinary(ClusterState state, UserSpec user, string stack)
    {
        if (PatternRights.WithPreviews(user, state).HasStack(stack))
            return null;
        return PatternRights.WithUnusedNames(user, () => state).HasStack(stack) ? user.ExplainExpiry(stack) : null;
    }
}
