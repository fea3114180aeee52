using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides which of the stacks that match a deployer's pattern are the deployer's: its previews, and the names that nobody has used.
/// The result reaches every rule through <see cref="UserSpec.HasStack"/>.
/// </summary>
internal static class PatternRights
{
    /// <summary>
    /// For rules about services, networks and volumes. Through an unused name, a task would share the volumes and secrets of a stack that
    /// an admin makes later.
    /// </summary>
    /// <param name="created">The stack that the judged command makes a preview.</param>
    internal static UserSpec WithPreviews(UserSpec user, ClusterState state, string? created = null) => !user.HasPatterns
        ? user
        : user with { Covers = stack => IsCovered(state, user, stack) || (stack == created && IsUnused(state, user, stack)) };

    /// <summary>For reads, and for the builds, files, secrets and variables that come before a first deploy.</summary>
    internal static UserSpec WithUnusedNames(UserSpec user, Func<ClusterState> current) => !user.HasPatterns
        ? user
        : user with { Covers = stack => current() is var state && (IsCovered(state, user, stack) || IsUnused(state, user, stack)) };

    /// <summary>The stacks that the user has by name, and those with versions that it has through a pattern.</summary>
    internal static IEnumerable<string> ListStacks(ClusterState state, UserSpec user) => !user.HasPatterns
        ? user.Stacks
        : user.Stacks.Concat(state.Lifetimes.Keys).Concat(state.StackHistories.Keys).Distinct(StringComparer.Ordinal).Where(user.HasStack);

    /// <summary>The names that match a pattern of the user, are not the user's, and have or may get images in the registry.</summary>
    internal static List<string> ListExcluded(ClusterState state, UserSpec user)
    {
        if (!user.HasPatterns)
            return [];
        var bound = WithUnusedNames(user, () => state);
        var names = state.StackHistories.Keys.Concat(state.Lifetimes.Keys).Concat(state.Owners.Values.Select(owner => owner.Stack))
            .Concat(state.Users.Values.SelectMany(stored => stored.User.Spec.Stacks)).Concat(state.Repositories.Keys.Select(FolderOf));
        return [.. names.Where(user.MatchesPattern).Distinct(StringComparer.Ordinal).Where(name => !bound.HasStack(name))];
    }

    /// <summary>Whether <see cref="ListExcluded"/> may have another result.</summary>
    internal static bool HaveInputsChanged(ClusterState before, ClusterState after) => after.Users != before.Users
        || after.StackHistories != before.StackHistories || after.Owners != before.Owners || after.Lifetimes != before.Lifetimes;

    /// <summary>The stack's repositories in the cluster's registry.</summary>
    internal static IEnumerable<Repository> ListRepositories(ClusterState state, string stack) =>
        state.Repositories.Values.Where(repository => FolderOf(repository.Name) == stack);

    /// <summary>The reason why a preview that matches the user's pattern is not the user's; null for any other stack.</summary>
    internal static string? RefusePreview(ClusterState state, UserSpec user, string stack) =>
        user.MatchesPattern(stack) && state.Lifetimes.GetValueOrDefault(stack) is { } preview ? RefuseForeign(preview, user) : null;

    /// <summary>A suspended preview may have the data of an ordinary stack.</summary>
    private static bool IsCovered(ClusterState state, UserSpec user, string stack) =>
        state.Lifetimes.GetValueOrDefault(stack) is { IsSuspended: false } preview && RefuseForeign(preview, user) is null;

    /// <summary>The data of a stack that the user has by name needs no grant. A preview has no backups, so it is never a source.</summary>
    private static string? RefuseForeign(StackLifetime preview, UserSpec user)
    {
        if (preview.Owner is { } owner && owner != user.Name)
        {
            return $"preview {preview.Stack} belongs to another user: choose another name. "
                + "If several repositories have previews, give each its own prefix";
        }

        return (preview.DataSources ?? []).Except(user.Stacks, StringComparer.Ordinal)
            .Select(source => UserGrants.Refuse(
                user, $"preview {preview.Stack} has the data of stack {source}, and so", $"{UserGrants.DataFrom}:{source}"))
            .FirstOrDefault(refusal => refusal is not null);
    }

    private static string FolderOf(string repository) => repository.Split('/')[0];

    /// <summary>Passes over several tables, but only for a matching name that is no preview and has no services.</summary>
    private static bool IsUnused(ClusterState state, UserSpec user, string stack)
    {
        if (HasObjects(state, stack) || HasRecords(state, stack) || HasVolumes(state, stack))
            return false;
        var isNamedByUser = state.Users.Values.Any(stored => stored.User.Spec.Stacks.Contains(stack, StringComparer.Ordinal));
        return !isNamedByUser && !HasOthersSettings(state, user, stack) && !HasOlderImages(state, user, stack);
    }

    private static bool HasObjects(ClusterState state, string stack) => StackNames.HasServices(state, stack)
        || state.ServiceIndex.Removing.Values.Any(service => StackSteps.InStack(service.Spec.Labels, stack))
        || state.Networks.Values.Any(network => StackSteps.InStack(network.Labels, stack));

    /// <summary>The records of owners outlast the stack.</summary>
    private static bool HasRecords(ClusterState state, string stack) =>
        state.Deploys.ContainsKey(stack) || StackLifetime.IsPreview(state, stack) || state.Owners.Values.Any(owner => owner.Stack == stack);

    /// <summary>Also those of no stack, such as <c>prometheus_data</c> for <c>pr*</c>.</summary>
    private static bool HasVolumes(ClusterState state, string stack)
    {
        var prefix = $"{stack}_";
        var plain = state.NodeIndex.WithPlainVolumes.Values.SelectMany(node => node.Description!.Volumes!.Plain)
            .Where(volume => volume is { HasFiles: true }).Select(volume => volume.Name);
        return state.Volumes.Keys.Concat(plain).Any(name => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Whether anybody but the user has stored a variable, a secret or a config for the stack.</summary>
    private static bool HasOthersSettings(ClusterState state, UserSpec user, string stack)
    {
        var stored = state.StackEnvs.GetValueOrDefault(stack);
        var authors = (stored?.Env ?? []).Select(variable => stored!.Authors?.GetValueOrDefault(variable.Split('=', 2)[0]));
        if (authors.Any(author => author != user.Name))
            return true;
        if (state.StackHistories.GetValueOrDefault(stack) is { Revisions: [_, ..] revisions })
            return revisions.Any(revision => ClusterUser.FindName(revision.Stamp.By) != user.Name);
        return state.Secrets.Values.Concat<StoredPayload>(state.Configs.Values)
            .Any(payload => StackSteps.InStack(payload.Content.Labels, stack));
    }

    /// <summary>The registry records no author. An image that is older than the user is certainly another's.</summary>
    private static bool HasOlderImages(ClusterState state, UserSpec user, string stack) => ListRepositories(state, stack)
        .SelectMany(repository => repository.Manifests.Values)
        .Any(manifest => manifest.PushedAt < state.UserNamed(user.Name)?.User.CreatedAt);
}
