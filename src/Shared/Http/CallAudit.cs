using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>Describes the calls that are audited. It logs the request of each one that gets no record of its own.</summary>
/// <param name="log">Of the category <see cref="Hosting.LogFilter.AuditCategory"/>.</param>
public sealed class CallAudit(ILogger log, TimeProvider time)
{
    /// <summary>The name of a client whose credentials are not those of any user.</summary>
    public const string Unknown = "unknown";

    /// <summary>The address of the client for which a proxy or the dashboard calls.</summary>
    public const string ClientAddressHeader = "X-Real-Ip";

    private const int MaxTextLength = 256;

    /// <summary>A call that lasts longer is recorded while it goes on: a terminal may stay open for days.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(2);

    /// <summary>These only go on with a call that was recorded, or change nothing.</summary>
    private static readonly string[] Unrecorded = ["resize", "wait", "preview"];

    /// <summary>Gets each call that <see cref="AuditedCall.HasRecord"/>, and has to log that record.</summary>
    public Action<AuditedCall> Recorded { get; set; } = _ => { };

    /// <summary>Gets every call of a user, also one that only reads.</summary>
    public Action<UserUse> Used { get; set; } = _ => { };

    /// <summary>Takes a route's first word, such as <c>containers</c>, and an id or name. Returns null if no object matches.</summary>
    public Func<string, string, CallSubject?> FindSubject { get; set; } = (_, _) => null;

    /// <summary>Whether a reference means an object that exists, and that the deployer may not see.</summary>
    public Func<UserSpec, string, bool> IsHidden { get; set; } = (_, _) => false;

    public static string? FindClient(HttpContext http) =>
        http.Features.Get<ApiUser>()?.User.CallerName ?? http.Features.Get<ICallerFeature>()?.Name;

    public static string FindAddress(HttpContext http) => http.Connection.RemoteIpAddress is { } address
        ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
        : "local";

    /// <summary>Makes <see cref="ClientAddressHeader"/> the call's address. The caller has checked that the peer may say that.</summary>
    public static void AdoptClientAddress(HttpContext http)
    {
        if (IPAddress.TryParse(http.Request.Headers[ClientAddressHeader].ToString(), out var client))
            http.Connection.RemoteIpAddress = client;
    }

    /// <summary>Records a call that is refused before it reaches a route.</summary>
    public void RecordRefusal(HttpContext http, string client, string? purpose = null) =>
        Write(Describe(http, client, "") with { Status = StatusCodes.Status401Unauthorized, Purpose = purpose });

    /// <param name="serve">Responds to the call, also with its errors.</param>
    internal async Task RunAsync(ApiRequest request, ApiRoute route, Func<Task> serve)
    {
        var (http, isRecorded) = (request.Http, IsRecorded(route));
        if (request.User is { } user)
            Used(new(user.User.Id, time.GetUtcNow(), FindAddress(http)));

        // Described first, because the context belongs to the handler from then on.
        var call = isRecorded ? Describe() : null;
        var serving = serve();

        // The command is in the body, so a client that sends it slowly would get a record without it.
        var createsProgram = route.Template is ["containers", "create"] or ["containers", _, "exec"];
        if (call is not null && !createsProgram && !await EndsSoonAsync(serving))
        {
            Write(call);
            isRecorded = false;
        }

        await serving;
        var status = http.Response.StatusCode;

        // A call that finds no subject has done nothing. The client's exec tries a service's name as a container's first.
        var isNotFound = status == StatusCodes.Status404NotFound;
        var isHidden = isNotFound && request.Deployer is { } deployer && IsHidden(deployer.Spec, FindReference(request, route));
        if ((isRecorded && !isNotFound) || isHidden || status == StatusCodes.Status403Forbidden)
            Write(AddProgram(call ?? Describe(), http.Features.Get<CallProgram>()) with { Status = status, IsHidden = isHidden });

        AuditedCall Describe()
        {
            var (reference, action) = (FindReference(request, route), CallActions.Find(route));
            return this.Describe(http, FindClient(http) ?? Unknown, reference) with
            {
                Subject = reference.Length > 0 ? FindSubject(route.Template.First(part => part != "orch"), reference) : null,
                Action = action,
                Purpose = RouteActions.Describe(route),
                Detail = action?.DetailQuery is { } name ? request.Query(name) : null,
            };
        }
    }

    private static string FindReference(ApiRequest request, ApiRoute route) =>
        Array.Find(route.Template, part => part[0] == '{') is { } name
            ? request.Argument(name.Trim('{', '}', '*'))
            : request.Query("t") ?? "";

    /// <summary>Of the calls that only read, those that return files count.</summary>
    private static bool IsRecorded(ApiRoute route) => route.Template is not ["exec", ..] && !Unrecorded.Contains(route.Template[^1])
        && (route.Method is not ("GET" or "HEAD")
            || route is { Method: "GET", Template: [.., "archive" or "export" or "files" or "file" or "get" or "ws" or "unlockkey"] });

    private AuditedCall AddProgram(AuditedCall call, CallProgram? program) => program is { ContainerId: { } id }
        ? call with { Program = program, Reference = id, Subject = FindSubject("containers", id), Detail = program.Image }
        : call with { Program = program };

    private async Task<bool> EndsSoonAsync(Task serving)
    {
        await serving.WaitAsync(MaxDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return serving.IsCompleted;
    }

    private AuditedCall Describe(HttpContext http, string client, string reference) =>
        new(time.GetUtcNow(), client, FindAddress(http), CommandText.Cut(reference, MaxTextLength), null)
        {
            Request = CommandText.Cut($"{http.Request.Method} {http.Request.Path.ToUriComponent()}", MaxTextLength),
        };

    private void Write(AuditedCall call)
    {
        if (call.HasRecord)
            Recorded(call);
        else if (call.Status is { } status)
            log.CallEnded(call.Client, call.Address, call.Text, status);
        else
            log.CallContinues(call.Client, call.Address, call.Text);
    }
}
