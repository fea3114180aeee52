using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Shared.Http;

/// <summary>The manager's half of single sign-on, for the dashboard that it serves. The functions read the request's body.</summary>
/// <param name="FindProvider">Returns the provider's host name; null if the cluster has none.</param>
public sealed record OidcLogins(
    Func<string?> FindProvider, Func<ApiRequest, Task<LoginStart>> StartAsync, Func<ApiRequest, Task<LoginResult>> FinishAsync);
