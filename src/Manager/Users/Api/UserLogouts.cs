using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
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
        CallAsync(async cluster => Find(await cluster.FreshAsync(stop), token)?.Login.HasEnded(session) != false);

    public Task AddAsync(string token, DashboardSession session, CancellationToken stop) => CallAsync(async cluster =>
    {
        var state = await cluster.FreshAsync(stop);
        if (Find(state, token) is not { } stored || stored.Login.HasEnded(session))
            return false;
        var outcome = await cluster.ProposeAsync(new LogOutUser(stored.User.Id, session) { At = time.GetUtcNow() }, stop);
        return outcome.Refusal is { } refusal ? throw ClusterAccess.Refused(refusal) : true;
    });

    private static StoredUser? Find(ClusterState state, string token) =>
        UserAccess.FindUser(state, RegistryTokens.Hash(token), isToken: true) is { } user ? state.Users[user.Id] : null;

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
