using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model.Oidc;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>A user with the hashes of its credentials.</summary>
internal sealed record StoredUser(ClusterUser User, UserLogin Login)
{
    /// <summary>The user's one-off commands that count against its quota; null: none.</summary>
    public IReadOnlyList<QuotaLease>? Leases { get; init; }

    /// <summary>The user as a caller, once for each set of credentials that it has.</summary>
    internal IEnumerable<ClusterUser> ListCallers() =>
        Login.TokenHash.Length > 0 ? [User] : (Login.Sessions ?? []).Select(session => User with { Session = session });

    /// <summary>The caller whose token or certificate has this hash; null if it is not this user's.</summary>
    internal ClusterUser? FindCaller(string hash, bool isToken)
    {
        if ((isToken ? Login.TokenHash : Login.CertificateHash) == hash)
            return User;
        var session = Login.Sessions?.FirstOrDefault(one => (isToken ? one.TokenHash : one.CertificateHash) == hash);
        return session is null ? null : User with { Session = session };
    }
}

/// <summary>The cluster's record of one set of credentials.</summary>
/// <param name="TokenHash">SHA-256 of the token's text, hex. Both hashes are empty for a user without lasting credentials.</param>
/// <param name="CertificateHash">SHA-256 of the client's certificate, hex. Only this certificate is the user's.</param>
internal sealed record UserLogin(string TokenHash, string CertificateHash)
{
    internal const int MaxLogouts = 50;

    /// <summary>The names at which the user reaches the managers. They become part of every manager's certificate.</summary>
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = [];

    /// <summary>The logins through the provider. Those that have expired stay until the next one.</summary>
    public IReadOnlyList<UserSession>? Sessions { get; init; }

    /// <summary>The ended sessions of this token that would have lasted longest, in the order of their ends.</summary>
    public IReadOnlyList<DashboardSession>? Logouts { get; init; }

    /// <summary>A full list has dropped older sessions. All of those count as ended, so that no logout is forgotten.</summary>
    internal bool HasEnded(DashboardSession session) => Logouts is { } ended
        && (ended.Any(known => known.Id == session.Id) || (ended.Count >= MaxLogouts && session.Until <= ended[0].Until));

    internal UserLogin WithLogout(DashboardSession session) => HasEnded(session)
        ? this
        : this with { Logouts = [.. (Logouts ?? []).Append(session).OrderBy(known => known.Until).TakeLast(MaxLogouts)] };
}

/// <summary>
/// The keys with which managers prove themselves to users. They are not the nodes' CA: no user's certificate can pass as a node's, and a
/// rotation of that CA locks no user out.
/// </summary>
/// <param name="Id">The pin of the server's key, which tokens hold.</param>
/// <param name="ServerKey">The key of every manager's certificate at the users' port, as PEM.</param>
internal sealed record UserAuthority(string Id, string Certificate, string Key, string ServerKey)
{
    /// <summary>Without the keys.</summary>
    public override string ToString() => $"users' CA {Id}";
}
