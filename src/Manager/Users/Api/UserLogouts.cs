using Orchestrator.Manager.Api;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Keeps the logouts of the dashboard in the cluster's state. Without a leader, each method fails with status 503.</summary>
public sealed class UserLogouts(Func<ICluster> requireCluster, TimeProvider time)
{
    /// <summary>A session of a token that is no longer valid has ended too.</summary>
    public Task<bool> ContainsAsync(string token, DashboardSession session, CancellationToken stop) =>
        CallAsync(async cluster => FindLoggedIn(await cluster.FreshAsync(stop), token, session) is null);

    public Task AddAsync(string token, DashboardSession session, CancellationToken stop) => CallAsync(async cluster =>
    {
        if (FindLoggedIn(await cluster.FreshAsync(stop), token, session) is not { } caller)
            return false;
        Command logout = caller.Session is { } own
            ? new EndSession(caller.Id, own.TokenHash) { At = time.GetUtcNow(), By = caller.CallerName }
            : new LogOutUser(caller.Id, session) { At = time.GetUtcNow() };
        var outcome = await cluster.ProposeAsync(logout, stop);
        return outcome.Refusal is { } refusal ? throw ClusterAccess.Refused(refusal) : true;
    });

    private static ClusterUser? FindLoggedIn(ClusterState state, string token, DashboardSession session)
    {
        var caller = UserAccess.FindUser(state, RegistryTokens.Hash(token), isToken: true);
        return caller is null || state.Users[caller.Id].Login.HasEnded(session) ? null : caller;
    }

    private async Task<bool> CallAsync(Func<ICluster, Task<bool>> call)
    {
        try
        {
            return await call(requireCluster());
        }
        catch (ClusterUnavailableException unavailable)
        {
            throw new ApiException(503, unavailable.Message, inner: unavailable);
        }
    }
}
