using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>Handles one call; throws <see cref="ApiException"/> for every error response.</summary>
public delegate Task ApiHandler(ApiRequest request);

/// <summary>Translates a component's own exceptions into error responses; null for any other exception.</summary>
public delegate ApiException? ApiFault(Exception failure);

/// <summary>
/// Routes an Engine API path to its handler, with or without a <c>/v1.NN</c> prefix. Templates are segments, <c>{name}</c> for one segment
/// and <c>{name*}</c> for one or more (image names hold slashes). All routes are mapped before the first call.
/// </summary>
public sealed class ApiRouter(string serverVersion, TimeProvider time, ILogger<ApiRouter> log)
{
    private readonly List<ApiRoute> routes = [];
    private readonly List<ApiFault> faults = [];
    private readonly string server = $"orch/{serverVersion} (linux)";
    private long lastRequest;

    /// <summary>The calls that were answered.</summary>
    public RequestCounts Requests { get; } = new();

    /// <summary>
    /// If set, only this token cancels a call with another method than GET and HEAD. A change that has begun then runs to its end when its
    /// client disconnects.
    /// </summary>
    public CancellationToken? Shutdown { get; init; }

    /// <summary>A <see cref="Part"/> has none: the manager that passes a call on has recorded it.</summary>
    public CallAudit? Audit { get; init; }

    /// <summary>Returns the stored values that a user's redacted responses hide. An error hides none: it repeats the request.</summary>
    public Func<UserSpec?, ValueMask> Mask { get; set; } = _ => ValueMask.None;

    public void Map(string method, string template, Permission permission, ApiHandler handler) =>
        routes.Add(new ApiRoute(method, template.Split('/', StringSplitOptions.RemoveEmptyEntries), permission, handler));

    /// <summary>
    /// Maps a route that its client cancels by disconnecting, whatever its method. The handler must leave nothing half done then.
    /// </summary>
    public void MapCancellable(string method, string template, Permission permission, ApiHandler handler)
    {
        Map(method, template, permission, handler);
        routes[^1] = routes[^1] with { IsCancellable = true };
    }

    /// <exception cref="ArgumentException">There is no such route.</exception>
    public Permission PermissionOf(string method, string template) => routes[IndexOf(method, template)].Permission;

    /// <summary>Wraps the handler of a route that has been mapped.</summary>
    /// <exception cref="ArgumentException">There is no such route.</exception>
    public void Around(string method, string template, Func<ApiHandler, ApiHandler> wrap)
    {
        var at = IndexOf(method, template);
        routes[at] = routes[at] with { Handler = wrap(routes[at].Handler) };
    }

    /// <summary>A router with some of the routes as they are now, for another endpoint.</summary>
    /// <exception cref="ArgumentException">One of them is not mapped.</exception>
    public ApiRouter Part(IEnumerable<(string Method, string Template)> routes)
    {
        var part = new ApiRouter(serverVersion, time, log) { Shutdown = Shutdown };
        part.routes.AddRange(routes.Select(r => this.routes[IndexOf(r.Method, r.Template)]));
        part.faults.AddRange(faults);
        return part;
    }

    /// <summary>Adds a component's translation of its exceptions.</summary>
    public void MapFault(ApiFault fault) => faults.Add(fault);

    /// <summary>Dispatches the call; an unknown path gets 404, and so does a known one with another method, as in Docker.</summary>
    public async Task DispatchAsync(HttpContext http)
    {
        var id = Interlocked.Increment(ref lastRequest);
        var began = time.GetTimestamp();
        var headers = http.Response.Headers;
        headers["Api-Version"] = ApiVersion.Newest.ToString();
        headers["Docker-Experimental"] = "false";
        headers["Ostype"] = "linux";
        headers.Server = server;
        log.Begins(id, http.Request.Method, http.Request.Path, http.Request.QueryString);
        await ServeAsync(http, () => RespondAsync(http));
        Requests.Add(http.Response.StatusCode);
        log.Ends(id, http.Request.Method, http.Request.Path, http.Response.StatusCode, time.GetElapsedTime(began).TotalMilliseconds);
    }

    private async Task ServeAsync(HttpContext http, Func<Task> respond)
    {
        try
        {
            await respond();
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
        catch (Exception failure)
        {
            await FailAsync(http, failure);
        }
    }

    private int IndexOf(string method, string template)
    {
        var path = template.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var at = routes.FindIndex(r => r.Method == method && r.Template.AsSpan().SequenceEqual(path));
        return at >= 0 ? at : throw new ArgumentException($"no route {method} {template} is mapped");
    }

    private async Task RespondAsync(HttpContext http)
    {
        var path = (http.Request.Path.Value ?? "/").Split('/', StringSplitOptions.RemoveEmptyEntries);
        var version = ApiVersion.Newest;
        if (path is [['v', .. var number], ..] && ApiVersion.Parse(number) is { } asked)
        {
            if (asked.Refusal() is { } refusal)
            {
                if (asked.CompareTo(ApiVersion.Oldest) >= 0)
                    throw new ApiException(400, refusal);
                // Clients that are so old print the response as it is.
                http.Response.StatusCode = StatusCodes.Status400BadRequest;
                http.Response.ContentType = "text/plain; charset=utf-8";
                http.Response.ContentLength = refusal.Length + 1;
                await http.Response.WriteAsync(refusal + "\n", http.RequestAborted);
                return;
            }

            version = asked;
            path = path[1..];
        }

        List<string> others = [];
        foreach (var route in routes)
        {
            if (!route.Matches(path))
                continue;
            if (!route.Method.Equals(http.Request.Method, StringComparison.OrdinalIgnoreCase))
            {
                others.Add(route.Method);
                continue;
            }

            var request = new ApiRequest(http, route.Arguments(path), version)
            {
                Stop = !route.IsCancellable && Shutdown is { } shutdown ? shutdown : http.RequestAborted,
            };
            await (Audit?.RunAsync(request, route, () => ServeAsync(http, HandleAsync)) ?? HandleAsync());
            return;

            async Task HandleAsync()
            {
                request.User?.Admit(route);
                if (request.IsRedacted)
                    http.Features.Set(new MaskFeature(Mask, request.User));
                try
                {
                    await route.Handler(request);
                }
                catch (ApiException error) when (request.User?.ExplainViewed(error, route, request) is { } reason)
                {
                    throw new ApiException(403, reason, inner: error);
                }
            }
        }

        throw new ApiException(404, others.Count > 0
            ? $"page not found: {http.Request.Path} takes {string.Join(" and ", others.Distinct())}, not {http.Request.Method}"
            : "page not found");
    }

    /// <summary>The server's own error messages name its settings, which no client can change.</summary>
    private static ApiException Translate(HttpContext http, BadHttpRequestException bad) => new(
        bad.StatusCode,
        bad.StatusCode switch
        {
            StatusCodes.Status413PayloadTooLarge => $"the request's body is larger than {http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize >> 20} MB, the most that this call takes",
            StatusCodes.Status408RequestTimeout =>
                $"the request's body arrives too slowly: less than {ApiRequest.MinBodyRate} bytes a second",
            _ => bad.Message,
        },
        inner: bad);

    private async Task FailAsync(HttpContext http, Exception failure)
    {
        var error = failure as ApiException
            ?? (failure is BadHttpRequestException bad ? Translate(http, bad) : null)
            ?? faults.Select(fault => fault(failure)).FirstOrDefault(translated => translated is not null);
        if (error is null)
        {
            log.RequestFailed(failure, http.Request.Method, http.Request.Path);
            error = new ApiException(500, failure.Message, inner: failure);
        }
        else if (http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted)
        {
            log.FailedWithoutClient(http.Request.Method, http.Request.Path, error.Message);
        }

        if (http.Response.HasStarted)
        {
            if (error.Status < 500 || failure is ApiException)
                log.StreamBroke(http.Request.Method, http.Request.Path, error.Message);
            http.Abort();
            return;
        }

        await ErrorResponse.WriteAsync(http, error.Status, error.Message, error.Problems);
    }
}
