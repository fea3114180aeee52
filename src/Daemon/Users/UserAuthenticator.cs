using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Daemon.Users;

/// <summary>
/// Finds the user of each call, and ends the call's connection when that user is removed, is changed or expires. The leader confirms the
/// state each time, so a manager that is cut off serves no user whom the others have removed.
/// </summary>
/// <param name="requireCluster">Throws a <see cref="ClusterUnavailableException"/> if no manager runs here.</param>
internal sealed class UserAuthenticator(
    Func<ICluster> requireCluster, RequestDelegate next, CallAudit audit, TimeProvider time, ILogger log)
{
    internal static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Returns the names under which this host has the content of a reference.</summary>
    internal Func<string, IEnumerable<string>>? ListImageNames { get; init; }

    private const string Scheme = "Bearer ";

    /// <summary>Serves a client that is an admin by its way in. With a token it has only that user's rights.</summary>
    internal Task ServeTrustedAsync(HttpContext http)
    {
        if (TakeToken(http) is not { } token)
            return next(http);
        CallAudit.AdoptClientAddress(http); // the managers' dashboard calls through the socket
        return ServeAsync(http, token);
    }

    /// <summary>Serves a client at the users' port, which needs a token or a user's certificate.</summary>
    internal Task ServeUserAsync(HttpContext http) =>
        (TakeToken(http) ?? ReadCertificate(http)) is { } credential
            ? ServeAsync(http, credential)
            : RefuseAsync(http, CallAudit.Unknown,
                "this port needs a user's token or certificate: an admin makes them with \"orch user create\"");

    /// <summary>Removes the header, because a call may be passed on to a worker with all of its headers.</summary>
    private static Credential? TakeToken(HttpContext http)
    {
        var header = http.Request.Headers.Authorization.ToString();
        if (!header.Contains(UserToken.Prefix, StringComparison.Ordinal))
            return null;
        http.Request.Headers.Remove("Authorization");
        return new(RegistryTokens.Hash(header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? header[Scheme.Length..] : ""), true);
    }

    private static Credential? ReadCertificate(HttpContext http) =>
        http.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate ? new(UserAccess.Hash(certificate), false) : null;

    private static Task RefuseAsync(HttpContext http, int status, string message)
    {
        http.Response.Headers.Connection = "close";
        return ErrorResponse.WriteAsync(http, status, message);
    }

    private Task RefuseAsync(HttpContext http, string client, string message)
    {
        audit.RecordRefusal(http, client);
        return RefuseAsync(http, StatusCodes.Status401Unauthorized, message);
    }

    private async Task ServeAsync(HttpContext http, Credential credential)
    {
        ICluster cluster;
        ClusterUser? user;
        try
        {
            (cluster, user) = await FindAsync(credential, http.RequestAborted);
        }
        catch (ClusterUnavailableException unavailable)
        {
            await RefuseAsync(http, StatusCodes.Status503ServiceUnavailable, unavailable.Message);
            return;
        }

        if (user is null)
        {
            var kind = credential.IsToken ? "token" : "certificate";

            // The cluster forgets a session that has ended, so an unknown credential may be one.
            var advice = AdviseLogin() is { } login ? $". If it came from a login, that has ended: {login}" : "";
            await RefuseAsync(http, CallAudit.Unknown,
                $"the {kind} is not that of a user of this cluster: the user was removed, or got new credentials{advice}");
            return;
        }

        if (FindExpiry(user) is { } expiry)
        {
            await RefuseAsync(http, user.CallerName, expiry);
            return;
        }

        http.Features.Set(UserAccess.Describe(user, () => cluster.Current, ListImageNames));
        using var over = new CancellationTokenSource();
        var watching = WatchAsync(http, credential, user, over.Token);
        try
        {
            await next(http);
        }
        finally
        {
            await over.CancelAsync();
            await watching;
        }
    }

    /// <exception cref="ClusterUnavailableException">This node is not a manager, or the cluster has no leader.</exception>
    private async Task<(ICluster Cluster, ClusterUser? User)> FindAsync(Credential credential, CancellationToken stop)
    {
        var cluster = requireCluster();
        return (cluster, UserAccess.FindUser(await cluster.FreshAsync(stop), credential.Hash, credential.IsToken));
    }

    /// <summary>The reason for refusing a user or a session that has expired; otherwise null.</summary>
    private string? FindExpiry(ClusterUser user) => user.Spec.ExpiresAt <= time.GetUtcNow() ? user.Spec.ExplainExpired()
        : user.Session?.Until <= time.GetUtcNow() ? $"the login expired at {user.Session.Until.UtcDateTime:u}: {AdviseLogin()}"
        : null;

    /// <summary>Null without single sign-on.</summary>
    private string? AdviseLogin() => requireCluster().Current.Swarm?.Spec is { Oidc: not null, Proxy: { } proxy }
        ? $"run \"orch user login {proxy.DashboardAddress}\""
        : null;

    private async Task WatchAsync(HttpContext http, Credential credential, ClusterUser user, CancellationToken over)
    {
        var reason = "the user was changed or removed";
        try
        {
            do
                await Task.Delay(CheckInterval, time, over);
            while (FindExpiry(user) is null && (await FindAsync(credential, over)).User?.Version == user.Version);
            reason = FindExpiry(user) ?? reason;
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            return; // the call has ended
        }
        catch (Exception failure)
        {
            reason = failure.Message; // a user who cannot be confirmed is not served
        }

        log.UserDisconnected(user.Spec.Name, http.Request.Path, reason);
        // Closes the connection even if a handler has taken it over.
        http.Features.GetRequiredFeature<IConnectionLifetimeFeature>().Abort();
    }

    private sealed record Credential(string Hash, bool IsToken);
}
