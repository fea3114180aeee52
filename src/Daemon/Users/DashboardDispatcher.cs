using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Settings;
using Orchestrator.Manager.Oidc.Api;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;

namespace Orchestrator.Daemon.Users;

/// <summary>
/// Gives the requests of the dashboard's route, which arrive at the users' port, to the dashboard. That starts with the first.
/// </summary>
internal sealed class DashboardDispatcher(
    Func<ICluster> requireCluster, DashboardFactory? create, string socket, TimeProvider time, ILoggerFactory logs)
{
    /// <summary>A stack file is read into memory. Uploads raise the limit.</summary>
    private const long MaxBodyBytes = 8 << 20;

    private RequestDelegate? dashboard;

    internal required OidcApi Oidc { get; init; }

    internal RequestDelegate Before(RequestDelegate api) => http =>
    {
        if (create is null || !http.Request.Headers.ContainsKey(DashboardRoute.Header)
            || UserIssuer.FindDashboard(requireCluster().Current) is null)
            return api(http);
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = MaxBodyBytes;
        if (UserAccess.IsNodeAddress(requireCluster().Current, CallAudit.FindAddress(http)))
            CallAudit.AdoptClientAddress(http);
        return LazyInitializer.EnsureInitialized(ref dashboard, () => Start(create))(http);
    };

    private RequestDelegate Start(DashboardFactory factory)
    {
        var logouts = new UserLogouts(requireCluster, time);
        var cluster = new DashboardCluster(
            () => UserIssuer.DeriveSessionKey(requireCluster().Current), new(logouts.ContainsAsync, logouts.AddAsync),
            new PrivateCaReader(requireCluster, time).ReadAsync, Oidc.Logins);
        return factory(socket, cluster, logs);
    }
}
