using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Users;

/// <summary>
/// The users' rights at the cluster's registry, as the tokens that nodes check. A user has one for each repository or folder, all with the
/// same hash. A viewer has none, because an image holds files and variables.
/// </summary>
internal static class UserRegistryTokens
{
    /// <param name="knowsExpiry">False for an older node. It would accept a token for ever, so it gets none that expires.</param>
    internal static IEnumerable<RegistryToken> List(ClusterState state, bool knowsExpiry = true) =>
        from stored in state.Users.Values
        where knowsExpiry || stored.User.Spec.ExpiresAt is null
        from right in Rights(state.Registry?.Spec, stored.User.Spec)
        select new RegistryToken
        {
            Id = stored.User.CallerName, Hash = stored.Login.TokenHash, Access = right.Access, Repositories = right.Repositories,
            ExpiresAt = stored.User.Spec.ExpiresAt,
        };

    private static IEnumerable<(RegistryAccess Access, string Repositories)> Rights(RegistrySpec? registry, UserSpec user)
    {
        if (user.Role == UserRole.Admin)
            yield return (RegistryAccess.Push, "");
        foreach (var stack in user.Stacks)
        {
            yield return (RegistryAccess.Push, $"{stack}/*");
            yield return (RegistryAccess.Push, stack);
        }

        foreach (var grant in user.Grants)
        {
            if (grant.Split(':', 2) is [(UserGrants.Image or UserGrants.Build) and var kind, var name]
                && name.Split('/', 2) is [var domain, [_, ..] path] && ImagePolicy.MayBeClusterRegistry(registry, domain))
                yield return (kind == UserGrants.Build ? RegistryAccess.Push : RegistryAccess.Pull, path == "*" ? "" : path);
        }
    }
}
