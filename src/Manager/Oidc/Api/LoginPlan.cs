using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Oidc.Api;

/// <summary>Decides as which user a person logs in. The person's own user comes before the users of its groups.</summary>
/// <param name="Users">One: the person logs in. Several: the person has to choose. None: see <paramref name="Refusal"/>.</param>
internal sealed record LoginPlan(IReadOnlyList<ClusterUser> Users, string? Refusal)
{
    /// <param name="chosen">The name that the person has asked for.</param>
    internal static LoginPlan Create(IEnumerable<ClusterUser> users, OidcIdentity identity, string? chosen, DateTimeOffset now)
    {
        var possible = users.Where(user => IsOwn(user) || IsOfGroup(user)).OrderBy(user => user.Spec.Name, StringComparer.Ordinal).ToList();
        if (possible.Count == 0)
            return new([], ExplainNoUser(identity));

        // An expired user of its own does not let the person fall back to a group unasked.
        var meant = chosen is not null ? possible.FindAll(user => user.Spec.Name == chosen)
            : possible.Exists(IsOwn) ? possible.FindAll(IsOwn)
            : possible;
        if (meant.Count == 0)
            return new([], $"{identity.Person} may log in only as {string.Join(" or ", possible.Select(user => user.Spec.Name))}");
        var current = meant.FindAll(user => !(user.Spec.ExpiresAt <= now));
        return new(current, current.Count > 0 ? null : meant[0].Spec.ExplainExpired());

        bool IsOwn(ClusterUser user) => identity.Address is not null && user.Spec.Oidc == identity.Address;

        bool IsOfGroup(ClusterUser user) => user.Spec.OidcGroup is { } group && identity.Groups.Contains(group, StringComparer.Ordinal);
    }

    /// <summary>Says only what the provider has sent, and nothing about the cluster's users.</summary>
    private static string ExplainNoUser(OidcIdentity identity)
    {
        var groups = identity.Groups.Count == 0 ? "sent no groups" : $"sent the groups {string.Join(", ", identity.Groups.Take(20))}";
        var address = identity.HasUnverifiedAddress ? "has not verified the address, and " : "";
        var flag = identity.Address is null ? "--oidc-group GROUP" : $"--oidc {identity.Person}";
        return $"{identity.Person} has no user in this cluster: the provider {address}{groups}. "
            + $"An admin can run \"orch user create NAME --role ROLE {flag}\"";
    }
}
