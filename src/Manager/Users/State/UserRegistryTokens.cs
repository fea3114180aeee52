using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// The users' rights at the cluster's registry, as the tokens that nodes check. A user has one for each repository or folder. A viewer has
/// none, because an image holds files and variables.
/// </summary>
internal static class UserRegistryTokens
{
    internal static IEnumerable<RegistryToken> List(ClusterState state) =>
        from stored in state.Users.Values
        let rights = Rights(state, stored.User.Spec).ToList()
        from caller in stored.ListCallers()
        from hash in Hashes(state, caller)
        from right in rights
        select right with { Id = caller.CallerName, Hash = hash, ExpiresAt = caller.ValidUntil };

    /// <summary>The right that a grant gives at the cluster's registry; null for any other grant.</summary>
    internal static RegistryToken? ReadGrant(RegistrySpec? registry, string grant) =>
        grant.Split(':', 2) is [(UserGrants.Image or UserGrants.Build) and var kind, var name]
        && name.Split('/', 2) is [var domain, [_, ..] path] && ImagePolicy.MayBeClusterRegistry(registry, domain)
            ? new()
            {
                Access = kind == UserGrants.Build ? RegistryAccess.Push : RegistryAccess.Pull, Repositories = path == "*" ? "" : path,
            }
            : null;

    /// <summary>
    /// The user's password at the registry, which workers get to see. It changes with the user's token and does not lead to that token.
    /// The key is one that only managers have, because workers may know the token's hash.
    /// </summary>
    internal static string Derive(ClusterState state, ClusterUser caller) => RegistryTokens.Write(HMACSHA256.HashData(
        Encoding.UTF8.GetBytes(state.UserAuthority!.Key), Encoding.UTF8.GetBytes($"registry {TokenHash(state, caller)}")).AsSpan(0, 24));

    private static string TokenHash(ClusterState state, ClusterUser caller) =>
        caller.Session?.TokenHash ?? state.Users[caller.Id].Login.TokenHash;

    private static string[] Hashes(ClusterState state, ClusterUser caller) => state.Registry?.Spec?.Strict == true
        ? [RegistryTokens.Hash(Derive(state, caller))]
        : [RegistryTokens.Hash(Derive(state, caller)), TokenHash(state, caller)];

    private static IEnumerable<RegistryToken> Rights(ClusterState state, UserSpec user) =>
        (user.Role == UserRole.Admin ? [ForPush("")] : user.Stacks.SelectMany(entry => ForStack(state, user, entry)))
            .Concat(user.Grants.Select(grant => ReadGrant(state.Registry?.Spec, grant)).OfType<RegistryToken>());

    private static RegistryToken[] ForStack(ClusterState state, UserSpec user, string entry) => StackPattern.IsPattern(entry)
        ? [ForPush(entry) with { IsStackPattern = true, ExcludedStacks = PatternRights.ListExcluded(state, user) }]
        : [ForPush($"{entry}/*"), ForPush(entry)];

    private static RegistryToken ForPush(string repositories) => new() { Access = RegistryAccess.Push, Repositories = repositories };
}
