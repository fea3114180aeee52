using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>One call of the Engine API: its path arguments, query, filters and body, read with errors that name the field.</summary>
public sealed class ApiRequest(HttpContext http, IReadOnlyDictionary<string, string> arguments, ApiVersion version)
{
    /// <summary>With this header, any caller gets the responses of a viewer.</summary>
    public const string RedactHeader = "Orch-Redact";

    /// <summary>The default of <see cref="BodyLimit"/>. Archives are streams and have no limit.</summary>
    private const long MaxJsonBytes = 8 << 20;

    /// <summary>The bytes a second at which a JSON body has to arrive. Archives may be as slow as they like.</summary>
    internal const int MinBodyRate = 240;

    private static readonly TimeSpan SlowBodyGrace = TimeSpan.FromSeconds(10);

    private bool hasBegun;

    /// <summary>The longest JSON body that is read, in bytes.</summary>
    public long BodyLimit { get; set; } = MaxJsonBytes;

    public HttpContext Http { get; } = http;

    /// <summary>The version the client speaks: the path's, or the newest.</summary>
    public ApiVersion Version { get; } = version;

    /// <summary>Cancels the handler's work. For most changes a disconnect does not: see <see cref="ApiRouter.Shutdown"/>.</summary>
    public CancellationToken Stop { get; init; } = http.RequestAborted;

    /// <summary>The user who calls; null for a client that is an admin by its way in.</summary>
    public ApiUser? User => Http.Features.Get<ApiUser>();

    /// <summary>The caller, if it is a deployer. A handler that admits deployers keeps this one to its stacks.</summary>
    public ApiUser? Deployer => User is { Spec.Role: UserRole.Deployer } user ? user : null;

    /// <summary>Whether the response hides what is <see cref="Confidential"/>.</summary>
    public bool IsRedacted => ResponseJson.IsRedacted(Http);

    /// <summary>The same for a text about one stack, in a response that may be about several.</summary>
    public bool IsRedactedFor(string? stack) =>
        Deployer is { IsViewing: true } deployer && deployer.Spec.HasStack(stack ?? "")
            ? Http.Request.Headers.ContainsKey(RedactHeader)
            : IsRedacted;

    /// <summary>Whether the response has stored values to hide, so that another node's bytes cannot be passed on.</summary>
    public bool IsMasked => ResponseJson.FindMask(Http) is { IsEmpty: false };

    /// <summary>
    /// Call it before each change that may follow a long preparation. It drops a call whose client has disconnected before the first one,
    /// because that client may have sent a newer request since.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call is dropped.</exception>
    public void BeginChange()
    {
        if (!hasBegun)
            Http.RequestAborted.ThrowIfCancellationRequested();
        hasBegun = true;
    }

    /// <summary>A placeholder of the route's template.</summary>
    public string Argument(string name) => arguments[name];

    /// <summary>The same call with another value for a placeholder.</summary>
    public ApiRequest With(string name, string value) =>
        new(Http, new Dictionary<string, string>(arguments, StringComparer.Ordinal) { [name] = value }, Version)
        {
            BodyLimit = BodyLimit, Stop = Stop,
        };

    /// <summary>A query parameter's text, or null when it is absent.</summary>
    public string? Query(string name) => Http.Request.Query.TryGetValue(name, out var values) ? values[0] ?? "" : null;

    /// <summary>Every value of a query parameter that may be repeated.</summary>
    public IReadOnlyList<string> Queries(string name) =>
        Http.Request.Query.TryGetValue(name, out var values) ? [.. values.Select(v => v ?? "")] : [];

    /// <summary>
    /// Go's boolean query: absent is <paramref name="otherwise"/>; empty, 0, no, none and false are false, anything else is true.
    /// </summary>
    public bool Flag(string name, bool otherwise = false) => Query(name)?.ToLowerInvariant() switch
    {
        null => otherwise,
        "" or "0" or "false" or "no" or "none" => false,
        _ => true,
    };

    /// <summary>An integer that must be there.</summary>
    public ulong Number(string name) => OptionalNumber(name) ?? throw new ApiException(400, $"query parameter '{name}' is required");

    /// <summary>An integer, or null when it is absent.</summary>
    public ulong? OptionalNumber(string name)
    {
        if (Query(name) is not { Length: > 0 } text)
            return null;
        return ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : throw new ApiException(400, $"query parameter '{name}' must be a whole number, not '{text}'");
    }

    /// <summary>A timestamp, or null when it is absent, empty or 0.</summary>
    public DateTimeOffset? Timestamp(string name, DateTimeOffset now)
    {
        if (Query(name) is not { Length: > 0 } text || text == "0")
            return null;
        return ApiTimes.Parse(text, now)
            ?? throw new ApiException(400, $"query parameter '{name}' must be Unix seconds, RFC 3339 or a duration, not '{text}'");
    }

    /// <summary>The query of the log endpoints: which streams, from when, how many lines, and whether it goes on.</summary>
    public LogQuery LogQuery(DateTimeOffset now)
    {
        var query = new LogQuery
        {
            Stdout = Flag("stdout"),
            Stderr = Flag("stderr"),
            Follow = Flag("follow"),
            Since = Timestamp("since", now),
            Until = Timestamp("until", now),
            // Any other text means all.
            Tail = int.TryParse(Query("tail"), NumberStyles.None, CultureInfo.InvariantCulture, out var lines) ? lines : null,
            Grep = Query("grep") is { Length: > 0 } text ? text : null,
            GrepContext = Query("grep-context") is { } context ? ParseContext(context) : null,
        };
        if (query.Grep is { } grep && (grep.Length > LogSearch.MaxLength || grep.Contains('\n', StringComparison.Ordinal)))
            throw new ApiException(400, $"query parameter 'grep': expected one line of at most {LogSearch.MaxLength} characters");
        return query.Stdout || query.Stderr
            ? query
            : throw new ApiException(400, "Bad parameters: you must choose at least one stream");

        static int ParseContext(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count <= LogSearch.MaxContext
                ? count
                : throw new ApiException(400, $"query parameter 'grep-context': expected a number from 0 to {LogSearch.MaxContext}");
    }

    /// <summary>The <c>filters</c> parameter; a filter that the resource does not know is refused by name.</summary>
    public ApiFilters Filters(params ReadOnlySpan<string> known) => ApiFilters.Parse(Query("filters"), known);

    /// <summary>
    /// Reads the JSON body as a model type, as Docker does: no body and null are an empty one, and members that the API does not have are
    /// ignored. A member that only orch lacks is refused. An error names the path of the wrong value.
    /// </summary>
    /// <param name="tolerated">Members that orch lacks and that may be dropped because they change nothing here: see
    /// <see cref="UnknownProperties.FindLacking"/>.</param>
    public Task<T> BodyAsync<T>(params string[] tolerated) =>
        BodyAsync<T>((body, type) => UnknownProperties.FindLacking(body, type, tolerated));

    /// <summary>The same for orch's own routes, which refuse every member that the model does not have.</summary>
    public Task<T> StrictBodyAsync<T>() => BodyAsync<T>(UnknownProperties.Find);

    /// <summary>The same as <see cref="BodyAsync{T}(string[])"/>, but null when there is no body or it is null.</summary>
    public async Task<T?> BodyOrNullAsync<T>() where T : class
    {
        using var json = await ParseAsync(NameOf<T>());
        return json is null ? null : Read<T>(json.RootElement, (body, type) => UnknownProperties.FindLacking(body, type));
    }

    private async Task<T> BodyAsync<T>(Func<JsonElement, JsonContract, IReadOnlyList<Problem>> find)
    {
        using var json = await ParseAsync(NameOf<T>()) ?? JsonDocument.Parse("{}");
        return Read<T>(json.RootElement, find);
    }

    /// <summary>Responds with a JSON body, in the form that clients of the call's version expect.</summary>
    public async Task ReplyAsync<T>(T value, int status = StatusCodes.Status200OK)
    {
        var body = ResponseJson.For<T>(Http, Version).Write(value);
        Http.Response.StatusCode = status;
        Http.Response.ContentType = "application/json";
        Http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(Http.Request.Method))
            await Http.Response.Body.WriteAsync(body, Stop);
    }

    /// <summary>Responds with a JSON array of any length. The items are read while the response is sent.</summary>
    public async Task ReplyListAsync<T>(IEnumerable<T> items)
    {
        (Http.Response.StatusCode, Http.Response.ContentType) = (StatusCodes.Status200OK, "application/json");
        using var json = new ChunkedJson(Http, Version);
        await json.WriteArrayAsync(null, items);
        await json.EndResponseAsync();
    }

    /// <summary>Responds with no body.</summary>
    public Task ReplyAsync(int status)
    {
        Http.Response.StatusCode = status;
        return Task.CompletedTask;
    }

    /// <summary>Begins a response of JSON lines.</summary>
    public Task<JsonLines> LinesAsync() => JsonLines.StartAsync(Http, Version);

    /// <summary>The response is about the object with these labels, so it hides values by the names that they have in its stack.</summary>
    public void MaskAs(IReadOnlyDictionary<string, string>? labels) =>
        Http.Features.Get<MaskFeature>()?.Stack = labels?.GetValueOrDefault(StackSpec.NamespaceLabel);

    /// <summary>Begins a log stream, and sends its headers before the first record is there.</summary>
    public async Task<LogFrames> LogAsync(LogFraming framing, LogQuery query)
    {
        Http.Response.ContentType = framing == LogFraming.Raw || Version.CompareTo(new(1, 42)) < 0
            ? "application/vnd.docker.raw-stream"
            : "application/vnd.docker.multiplexed-stream";
        await Http.Response.StartAsync(Stop);
        await Http.Response.BodyWriter.FlushAsync(Stop);
        return new(Http.Response.BodyWriter, framing, Flag("timestamps"))
        {
            Masked = IsRedacted && Http.Features.Get<MaskFeature>() is { } mask ? new(mask.Current, query) : null,
        };
    }

    /// <summary>
    /// Responds with 101, or 200 if the client did not ask for an upgrade, and takes the connection over. Refuse a bad call before this:
    /// afterwards no error can be sent.
    /// </summary>
    public async Task<HijackedConnection> HijackAsync(LogFraming framing)
    {
        var upgrade = Http.Request.Headers.Upgrade is [{ Length: > 0 }, ..];
        var type = upgrade && framing == LogFraming.Multiplexed && Version.CompareTo(new(1, 42)) >= 0
            ? "application/vnd.docker.multiplexed-stream"
            : "application/vnd.docker.raw-stream";
        return await TakeAsync(upgrade
            ? $"HTTP/1.1 101 UPGRADED\r\nContent-Type: {type}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
            : $"HTTP/1.1 200 OK\r\nContent-Type: {type}\r\n");
    }

    /// <summary>
    /// Takes the connection over for a protocol that the client asks for. Refuse a bad call before this, as with <see cref="HijackAsync"/>.
    /// </summary>
    public Task<HijackedConnection> UpgradeAsync(string protocol)
    {
        DemandUpgrade(protocol);
        return TakeAsync($"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: {protocol}\r\n");
    }

    /// <exception cref="ApiException">The client does not ask for this protocol.</exception>
    public void DemandUpgrade(string protocol)
    {
        var asked = Http.Request.Headers.Upgrade.ToString();
        if (asked.Equals(protocol, StringComparison.OrdinalIgnoreCase))
            return;
        throw new ApiException(400, (asked.Length == 0 ? "no upgrade was requested" : $"the protocol {asked} is not supported")
            + $": {Http.Request.Path} needs the headers 'Connection: Upgrade' and 'Upgrade: {protocol}'");
    }

    private async Task<HijackedConnection> TakeAsync(string head)
    {
        var hijack = Http.Features.Get<IHijackFeature>() ?? throw new ApiException(
            501, $"{Http.Request.Path} takes over its connection, which this socket does not allow");
        if (Http.Request.ContentLength is > 0 || Http.Request.Headers.TransferEncoding.Count > 0)
            await Http.Request.Body.CopyToAsync(Stream.Null, Stop);
        foreach (var (name, value) in Http.Response.Headers)
            head += $"{name}: {value}\r\n";
        var connection = hijack.Take();
        await connection.SendHeadAsync(System.Text.Encoding.ASCII.GetBytes(head + "\r\n"));
        return connection;
    }

    /// <summary>Null when there is no body or it is null.</summary>
    private async Task<JsonDocument?> ParseAsync(string name)
    {
        if (Http.Request.ContentLength is null or 0 && Http.Request.Headers.TransferEncoding.Count == 0)
            return null;
        if (Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = BodyLimit;
        if (Http.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
            rate.MinDataRate = new(MinBodyRate, SlowBodyGrace);
        try
        {
            var json = await JsonDocument.ParseAsync(Http.Request.Body, cancellationToken: Http.RequestAborted);
            if (json.RootElement.ValueKind != JsonValueKind.Null)
                return json;
            json.Dispose();
            return null;
        }
        catch (JsonException e)
        {
            throw new ApiException(400, $"the body is not valid JSON for a {name}: {e.Message}", inner: e);
        }
    }

    /// <summary>A body's type in messages. The only generic bodies are lists.</summary>
    private static string NameOf<T>() => typeof(T).IsGenericType ? "list" : typeof(T).Name;

    private static T Read<T>(JsonElement body, Func<JsonElement, JsonContract, IReadOnlyList<Problem>> find)
    {
        try
        {
            return Convert<T>(body, find);
        }
        catch (InvalidOperationException e) when (!JsonErrorMessage.IsUnicode(body))
        {
            throw new ApiException(400, $"the body is not a valid {NameOf<T>()}: it has a key or a text that is not valid Unicode", inner: e);
        }
    }

    private static T Convert<T>(JsonElement body, Func<JsonElement, JsonContract, IReadOnlyList<Problem>> find)
    {
        var type = ModelJson.Contract(typeof(T));
        var problems = find(body, type);
        if (problems.Count > 0)
            throw new ApiException(400, string.Join("; ", problems), problems);
        try
        {
            return ModelJson.Type<T>().Read(NullItemNormalizer.Fill(body, type))!; // null only for null, which is no body
        }
        catch (JsonException e)
        {
            throw new ApiException(400, $"the body is not a valid {NameOf<T>()}: {JsonErrorMessage.Describe(body, e)}", inner: e);
        }
    }
}
