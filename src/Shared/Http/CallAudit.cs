using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>A call of the API that changed something, entered a container, or was refused.</summary>
/// <param name="Route">Its method and template, such as <c>POST /containers/{id}/exec</c>; empty if no route has seen it.</param>
/// <param name="Subject">The path's first argument, or the first tag of a build.</param>
/// <param name="Status">Null for a call that goes on, such as a build or a forwarded connection.</param>
public sealed record AuditedCall(DateTimeOffset At, string Client, string Address, string Route, string Subject, int? Status)
{
    /// <summary>Its method and path, without the query, which may hold the values of build arguments.</summary>
    public required string Request { get; init; }

    /// <summary>The name of the task or container that <see cref="Subject"/> meant at the time of the call.</summary>
    public string? SubjectName { get; init; }

    /// <summary>The response was "not found", because the subject is not the deployer's.</summary>
    public bool IsHidden { get; init; }

    public bool IsRefused => IsHidden || Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;

    /// <summary>The request with the subject's name, which outlasts an id.</summary>
    public string Text => SubjectName is null || SubjectName == Subject ? Request : $"{Request} ({SubjectName})";
}

/// <summary>Writes one line of the daemon's log for each <see cref="AuditedCall"/>.</summary>
/// <param name="log">Of the category <see cref="Hosting.LogFilter.AuditCategory"/>.</param>
public sealed class CallAudit(ILogger log, TimeProvider time)
{
    /// <summary>The name of a client whose credentials are not those of any user.</summary>
    public const string Unknown = "unknown";

    private const int MaxTextLength = 256;

    /// <summary>A call that lasts longer is recorded while it goes on: a terminal may stay open for days.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);

    /// <summary>These only go on with a call that was recorded, or change nothing.</summary>
    private static readonly string[] Unrecorded = ["resize", "wait", "preview"];

    public Action<AuditedCall> Recorded { get; set; } = _ => { };

    /// <summary>Gets every call of a user, also one that only reads.</summary>
    public Action<UserUse> Used { get; set; } = _ => { };

    /// <summary>Returns a container's name for its id or name; null if no container matches.</summary>
    public Func<string, string?> NameContainer { get; set; } = _ => null;

    /// <summary>Whether a reference means an object that exists, and that the deployer may not see.</summary>
    public Func<UserSpec, string, bool> IsHidden { get; set; } = (_, _) => false;

    public static string? FindClient(HttpContext http) =>
        http.Features.Get<ApiUser>()?.User.CallerName ?? http.Features.Get<ICallerFeature>()?.Name;

    public static string FindAddress(HttpContext http) => http.Connection.RemoteIpAddress is { } address
        ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
        : "local";

    /// <summary>Records a call that is refused before it reaches a route.</summary>
    public void RecordRefusal(HttpContext http, string client) =>
        Write(Describe(http, client, "", "") with { Status = StatusCodes.Status401Unauthorized });

    /// <param name="serve">Responds to the call, also with its errors.</param>
    internal async Task RunAsync(ApiRequest request, ApiRoute route, Func<Task> serve)
    {
        var (http, isRecorded) = (request.Http, IsRecorded(route));
        if (request.User is { } user)
            Used(new(user.User.Id, time.GetUtcNow(), FindAddress(http)));

        // Described first, because the context belongs to the handler from then on.
        var call = isRecorded ? Describe() : null;
        var serving = serve();
        if (call is not null && !await EndsSoonAsync(serving))
        {
            Write(call);
            isRecorded = false;
        }

        await serving;
        var status = http.Response.StatusCode;

        // A call that finds no subject has done nothing. The client's exec tries a service's name as a container's first.
        var isNotFound = status == StatusCodes.Status404NotFound;
        var isHidden = isNotFound && request.Deployer is { } deployer && IsHidden(deployer.Spec, FindSubject(request, route));
        if ((isRecorded && !isNotFound) || isHidden || status == StatusCodes.Status403Forbidden)
            Write((call ?? Describe()) with { Status = status, IsHidden = isHidden });

        AuditedCall Describe()
        {
            var subject = FindSubject(request, route);
            return this.Describe(http, FindClient(http) ?? Unknown, $"{route.Method} /{string.Join('/', route.Template)}", subject) with
            {
                SubjectName = route.Template is ["containers", "{id}", ..] ? NameContainer(subject) : null,
            };
        }
    }

    private static string FindSubject(ApiRequest request, ApiRoute route) => Array.Find(route.Template, part => part[0] == '{') is { } name
        ? request.Argument(name.Trim('{', '}', '*'))
        : request.Query("t") ?? "";

    /// <summary>Of the calls that only read, those that return files count.</summary>
    private static bool IsRecorded(ApiRoute route) => route.Template is not ["exec", ..] && !Unrecorded.Contains(route.Template[^1])
        && (route.Method is not ("GET" or "HEAD")
            || route is { Method: "GET", Template: [.., "archive" or "export" or "files" or "file" or "get" or "ws" or "unlockkey"] });

    private static string Shorten(string text) => text.Length > MaxTextLength ? string.Concat(text.AsSpan(0, MaxTextLength), "...") : text;

    private async Task<bool> EndsSoonAsync(Task serving)
    {
        await serving.WaitAsync(MaxDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return serving.IsCompleted;
    }

    private AuditedCall Describe(HttpContext http, string client, string route, string subject) =>
        new(time.GetUtcNow(), client, FindAddress(http), route, Shorten(subject), null)
        {
            Request = Shorten($"{http.Request.Method} {http.Request.Path.ToUriComponent()}"),
        };

    private void Write(AuditedCall call)
    {
        if (call.IsRefused)
            log.CallRefused(call.Client, call.Address, call.Text);
        else if (call.Status is { } status)
            log.CallEnded(call.Client, call.Address, call.Text, status);
        else
            log.CallContinues(call.Client, call.Address, call.Text);
        Recorded(call);
    }
}
