using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Dashboard;

/// <summary>Serves the dashboard's pages to browsers, and passes their calls on to the daemon.</summary>
public sealed class DashboardServer : IAsyncDisposable
{
    /// <summary>A longer password cannot be right. The limit is needed because unauthenticated clients can send one.</summary>
    private const int MaxPasswordLength = 1024;

    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);

    private readonly DashboardOptions options;
    private readonly DaemonClient daemon;
    private readonly DashboardAuthenticator authenticator;
    private readonly SessionCookie cookies;
    private readonly TimeProvider time;
    private HttpHost? host;
    private IPEndPoint bound;

    /// <summary>The rights of the command's own client. Docker's daemon knows no users, and serves every client as an admin.</summary>
    private UserSpec self = new() { Role = UserRole.Admin };

    private DashboardServer(DashboardOptions options, DaemonClient daemon, TimeProvider time)
    {
        (this.options, this.daemon, this.time) = (options, daemon, time);
        authenticator = new DashboardAuthenticator(options.Password, time, options.Cluster?.SessionKey, options.Cluster?.Logouts);
        cookies = new(options);
        bound = options.Listen;
    }

    /// <summary>The address without a key.</summary>
    public string Address => $"{(options.Certificate is null ? "http" : "https")}://{bound}/";

    /// <summary>A new address that opens the dashboard once. The one before it no longer does.</summary>
    public string NewLoginUrl() => $"{Address}?key={authenticator.NewKey()}";

    /// <param name="more">Maps the calls that the command line serves itself, below <c>/own/</c>, and translates its exceptions.</param>
    /// <exception cref="IOException">The address is in use.</exception>
    public static async Task<DashboardServer> StartAsync(
        DashboardOptions options, DaemonClient daemon, Action<DashboardRoutes, ApiRouter> more, TimeProvider time, ILoggerFactory logs,
        CancellationToken stop)
    {
        var server = new DashboardServer(options, daemon, time);
        server.self = await daemon.IdentifyAsync(stop) ?? server.self;
        ListenOptions? endpoint = null;
        server.host = await HttpHost.StartAsync(
            kestrel => kestrel.Listen(options.Listen, own => server.Configure(endpoint = own, logs)), server.Map(more, logs), logs, stop);
        server.bound = endpoint!.IPEndPoint!; // with the port that was free
        return server;
    }

    /// <summary>
    /// The dashboard for a server that is not its own. The daemon refuses a call of a handler that has taken no user's token.
    /// </summary>
    public static RequestDelegate CreateHandler(
        DashboardOptions options, DaemonClient daemon, Action<DashboardRoutes, ApiRouter> more, TimeProvider time, ILoggerFactory logs)
    {
        var serve = new DashboardServer(options, daemon, time).Map(more, logs);
        return async http =>
        {
            daemon.ActAs(UserToken.Prefix);
            daemon.ActFrom(CallAudit.FindAddress(http));
            await serve(http);
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (host is null)
            return;
        using var timeout = new CancellationTokenSource(ShutdownTimeout, time);
        await host.StopAsync(timeout.Token);
        await host.DisposeAsync();
    }

    private RequestDelegate Map(Action<DashboardRoutes, ApiRouter> more, ILoggerFactory logs)
    {
        var router = new ApiRouter(Release.Version, time, logs.CreateLogger<ApiRouter>());
        var routes = new DashboardRoutes(router, options, authenticator, daemon);
        var proxy = new ApiProxy(daemon, time);
        foreach (var call in AllowedCalls.Proxied)
            routes.Map(call, proxy.ForwardAsync);
        routes.Map("GET /terminal/{exec}", new TerminalRoute(daemon, time).ServeAsync);
        routes.Map("GET /own/session", SessionAsync);
        more(routes, router);
        routes.MapPublic("GET /web/{file*}", request => PageFiles.SendAsync(request.Http, request.Argument("file")));
        routes.MapPublic("GET /orch-ca.crt", new PrivateCaRoute(options, daemon).ServeAsync);
        routes.MapPublic("POST /login", LogInAsync);
        routes.MapPublic("POST /logout", LogOutAsync);
        new OidcRoutes(options.Cluster?.Oidc, (http, token) => cookies.Set(http, authenticator.LogInUser(token))).Map(routes);
        routes.MapPublic("GET /", PageAsync);
        foreach (var unknown in (string[])["api", "own", "terminal"])
            routes.MapPublic($"GET /{unknown}/{{path*}}",
                request => throw new ApiException(404, $"the dashboard does not forward GET {request.Http.Request.Path}"));
        routes.MapPublic("GET /{page*}", PageAsync);
        return http =>
        {
            PageSecurity.Protect(http.Response.Headers);
            return router.DispatchAsync(http);
        };
    }

    private void Configure(ListenOptions endpoint, ILoggerFactory logs)
    {
        endpoint.Protocols = HttpProtocols.Http1;
        if (options.Certificate is { } certificate)
        {
            endpoint.UseTls(
                () => new TlsHandshake(
                    new SslServerAuthenticationOptions
                    {
                        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13, ServerCertificateContext = certificate,
                    },
                    () => null),
                time, logs.CreateLogger("Dashboard"));
        }

        endpoint.UseHijack();
    }

    /// <summary>Every page is the same file, whose modules read the address. A browser without a cookie gets another one.</summary>
    private async Task PageAsync(ApiRequest request)
    {
        if (request.Query("key") is { } key && authenticator.Redeem(key) is { } cookie)
            cookies.Set(request.Http, cookie);
        else if (await authenticator.ConfirmSessionAsync(cookies.Read(request.Http), request.Stop) is not { } session
            || (session.Token is { } token && !await IsUserAsync(token, request.Stop)))
        {
            request.Http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            await PageFiles.SendAsync(request.Http, options.HasLogin ? "login.html" : "closed.html");
            return;
        }

        await PageFiles.SendAsync(request.Http, PageFiles.Index);
    }

    private async Task<bool> IsUserAsync(string token, CancellationToken stop)
    {
        daemon.ActAs(token);
        return await daemon.IdentifyAsync(stop) is not null;
    }

    private async Task LogInAsync(ApiRequest request)
    {
        using var body = new StreamReader(request.Http.Request.Body);
        var typed = new char[MaxPasswordLength];
        var given = new string(typed, 0, await body.ReadBlockAsync(typed, request.Stop));

        // A token is random and long, so attempts to guess one need no delay.
        var token = options.HasLogin ? UserToken.Parse(given.Trim())?.Text : null;
        if (token is null && options.Cluster is null)
            cookies.Set(request.Http, authenticator.LogIn(given, request.Http.Connection.RemoteIpAddress));
        else if (token is not null && await IsUserAsync(token, request.Stop))
            cookies.Set(request.Http, authenticator.LogInUser(token));
        else
            throw new ApiException(StatusCodes.Status403Forbidden, "This token is not valid for this cluster, or it has expired.");
        await request.ReplyAsync(StatusCodes.Status204NoContent);
    }

    private async Task LogOutAsync(ApiRequest request)
    {
        await authenticator.EndSessionAsync(cookies.Read(request.Http) ?? "", request.Stop);
        cookies.Delete(request.Http);
        await request.ReplyAsync(StatusCodes.Status204NoContent);
    }

    /// <summary>Pages hide what the role cannot do. They ask again and again, because an admin can change the role.</summary>
    private async Task SessionAsync(ApiRequest request)
    {
        var token = authenticator.FindSession(cookies.Read(request.Http))?.Token;
        var user = await daemon.IdentifyAsync(request.Stop) ?? (token is null ? self : null)
            ?? throw new ApiException(StatusCodes.Status401Unauthorized, "log in first: reload this page");
        request.Http.Response.ContentType = "application/json";
        await using var json = new Utf8JsonWriter(request.Http.Response.BodyWriter);
        json.WriteStartObject();
        json.WriteString("Daemon", daemon.Name);
        json.WriteString("Release", Release.Version);
        json.WriteBoolean("ReadOnly", options.ReadOnly);
        json.WriteBoolean("HasLogin", options.HasLogin);
        json.WriteString("User", user.Name);
        json.WriteString("Role", user.Role.ToWireName());
        json.WriteStartArray("Stacks");
        foreach (var stack in user.Stacks)
            json.WriteStringValue(stack);
        json.WriteEndArray();
        json.WriteStartArray("Permissions");
        foreach (var permission in Enum.GetValues<Permission>().Where(permission => ApiUser.Has(user.Role, permission)))
            json.WriteStringValue(permission.ToString());
        json.WriteEndArray();
        json.WriteBase64String("DraftKey", authenticator.DeriveDraftKey(user.Name));
        json.WriteEndObject();
    }
}
