using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>The services of a manager for the dashboard that it serves, which has no rights of its own.</summary>
/// <param name="SessionKey">Returns the key of the cookies, which is the same on every manager.</param>
/// <param name="ReadPrivateCa">Returns the certificate of the private CA as PEM.</param>
public sealed record DashboardCluster(
    Func<byte[]> SessionKey, SharedLogouts Logouts, Func<CancellationToken, Task<string>> ReadPrivateCa, OidcLogins Oidc);
