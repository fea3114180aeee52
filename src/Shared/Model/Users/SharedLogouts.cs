namespace Orchestrator.Shared.Model.Users;

/// <summary>A session of the managers' dashboard.</summary>
/// <param name="Id">The digest of its cookie.</param>
public sealed record DashboardSession(string Id, DateTimeOffset Until);

/// <summary>The logouts that all managers know. Each function also takes the token of the session's user.</summary>
public sealed record SharedLogouts(
    Func<string, DashboardSession, CancellationToken, Task<bool>> ContainsAsync,
    Func<string, DashboardSession, CancellationToken, Task> AddAsync);
