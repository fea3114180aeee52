using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Orchestrator.Cli.Client.Ssh;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Client;

/// <summary>
/// Calls the daemon's Engine API with the types of the shared model. Calls with short responses block the caller's thread
/// (<see cref="BlockingHttpClient"/>). Streams and parallel calls use the framework's HTTP client, which is created when it is first
/// needed.
/// </summary>
internal sealed class EngineClient : IDisposable
{
    private readonly BlockingHttpClient wire;
    private readonly EngineTls[] managers;
    private readonly AsyncLocal<string?> actingToken = new(), actingAddress = new();
    private readonly EngineSsh? ssh;
    private readonly Lock guard = new();
    private readonly PrefetchedResponses prefetched;

    /// <summary>The ends of prefetching connections are sent with the next request, not in packets of their own.</summary>
    private readonly ConcurrentQueue<BlockingHttpClient> finished = new();
    private HttpClient? http;
    private volatile int reachable;

    /// <param name="time">The clock for certificates and prefetched responses; null for the system's.</param>
    /// <param name="sshProgram">For an address with <c>ssh://</c>.</param>
    internal EngineClient(EngineAddress address, TimeProvider? time = null, SshProgram? sshProgram = null)
    {
        Address = address;
        ssh = address.Ssh is { } sshAddress ? new EngineSsh(sshAddress, address.Context, sshProgram ?? new("ssh")) : null;
        managers = address.Tcp is null ? [] : CreateTls(address, time ?? TimeProvider.System);
        wire = new BlockingHttpClient(Dial);
        prefetched = new(time ?? TimeProvider.System);
    }

    internal EngineAddress Address { get; }

    /// <summary>The server to which ssh has logged in, which may be another manager than that of <see cref="Address"/>.</summary>
    internal SshAddress? Server => ssh?.Current;

    internal bool CanPrefetch => ssh is { IsMultiplexed: true } && ActingToken is null;

    /// <summary>Opens the connections in place of the address's own way; null: that way is used.</summary>
    internal Func<DaemonConnection>? Dialer { get; init; }

    /// <summary>Receives a line for each call; null: calls are not traced.</summary>
    internal Action<string>? Trace { get; init; }

    /// <summary>
    /// The token of the user for whom the calls of this asynchronous flow are made; null: the client's own rights. The dashboard sets it
    /// for each request, so that no handler can forget it.
    /// </summary>
    internal string? ActingToken { get => actingToken.Value; set => actingToken.Value = value; }

    /// <summary>The same for the address of that user's browser.</summary>
    internal string? ActingAddress { get => actingAddress.Value; set => actingAddress.Value = value; }

    /// <summary>Every call asks the daemon to hide what it hides from viewers.</summary>
    internal bool IsRedacted { get; set; }

    /// <summary>A daemon before <see cref="OldestRelease"/> is not refused. Only an upgrade has a reason to call one.</summary>
    internal bool AcceptsOutdated { get; set; }

    private AccessHeaders Access => new(ActingToken ?? Address.Token?.Text, ActingAddress, IsRedacted);

    public void Dispose()
    {
        wire.Dispose();
        CloseFinished();
        http?.Dispose();
        ssh?.Dispose();
    }

    /// <summary>A connection on which nothing has been sent, for a program that speaks HTTP itself.</summary>
    internal DaemonConnection Connect(CancellationToken stop) => TranslateErrors(() => Dial(stop));

    /// <param name="credentials">Credentials for a registry, if the daemon has to ask one.</param>
    internal Task<T> GetAsync<T>(string path, CancellationToken stop, RegistryHeader? credentials = null) =>
        AsTask(() => Read<T>(Send(HttpMethod.Get, path, null, stop, credentials), path));

    /// <summary>Does nothing unless the daemon is far away and further connections to it are free, as in one ssh login.</summary>
    internal async Task PrefetchAsync(IEnumerable<GetRequest> requests, CancellationToken stop)
    {
        if (ssh is not null && TranslateErrors(() => ssh.Open(stop)) && CanPrefetch)
            await prefetched.FetchAsync(requests, Fetch, stop);

        BufferedResponse Fetch(GetRequest request)
        {
            var client = new BlockingHttpClient(Dial);
            var headers = Access.Lines + request.Credentials?.Line;
            var response = TranslateErrors(() => client.Send(HttpMethod.Get, request.Path, null, stop, headers));
            finished.Enqueue(client);
            return response;
        }
    }

    /// <inheritdoc cref="PrefetchedResponses.Reuse"/>
    internal void ReusePrefetched(string path) => prefetched.Reuse(new(path));

    /// <summary>Call it if the responses that were prefetched are not needed at once.</summary>
    internal void DropPrefetched() => prefetched.Clear();

    /// <summary>The unchanged JSON of the response, for <c>inspect</c>. It includes fields that the model does not know.</summary>
    internal Task<JsonElement> GetJsonAsync(string path, CancellationToken stop) => AsTask(() =>
    {
        using var json = JsonDocument.Parse(Send(HttpMethod.Get, path, null, stop));
        return json.RootElement.Clone();
    });

    /// <summary>Like <see cref="GetAsync"/>, but does not block, so that several slow calls can run in parallel.</summary>
    internal async Task<T> GetConcurrentlyAsync<T>(string path, CancellationToken stop)
    {
        using var response = await SendAsync(HttpMethod.Get, path, null, stop);
        return Read<T>(await response.Content.ReadAsByteArrayAsync(stop), path);
    }

    internal Task<TReply> SendAsync<TBody, TReply>(
        HttpMethod method, string path, TBody body, CancellationToken stop, RegistryHeader? credentials = null) =>
        AsTask(() => Read<TReply>(Send(method, path, ModelJson.Write(body), stop, credentials), path));

    /// <summary>A call for which the caller writes and reads the JSON.</summary>
    internal Task<T> SendRawAsync<T>(HttpMethod method, string path, byte[]? body, Func<byte[], T> read, CancellationToken stop) =>
        AsTask(() => Read(read, Send(method, path, body, stop), path));

    /// <summary>A call without a body, whose response is ignored.</summary>
    internal Task SendAsync(HttpMethod method, string path, CancellationToken stop) => AsTask(() => Send(method, path, null, stop));

    internal Task SendAsync<TBody>(HttpMethod method, string path, TBody body, CancellationToken stop) =>
        AsTask(() => Send(method, path, ModelJson.Write(body), stop));

    /// <summary>A call whose response is read as a stream. The caller disposes the response.</summary>
    internal Task<HttpResponseMessage> OpenAsync(
        HttpMethod method, string path, HttpContent? body, CancellationToken stop, RegistryHeader? credentials = null) =>
        SendAsync(method, path, body, stop, credentials);

    /// <summary>Posts a short archive and reads the response as a stream, without the framework's HTTP client.</summary>
    internal Task<Stream> PostAsync(string path, byte[] archive, RegistryHeader credentials, CancellationToken stop) =>
        AsTask<Stream>(() => TranslateErrors(() =>
        {
            prefetched.Clear();
            var request = BlockingHttpClient.Request(
                HttpMethod.Post, path, archive, Access.Lines + credentials.Line, "application/x-tar");
            var (wireResponse, refusal) = StreamingResponse.Open(Dial(stop), request, stop);
            Trace?.Invoke($"POST {path}: {(wireResponse is null ? refusal.Status : 200)}");
            return wireResponse ?? throw Error(refusal.Status, refusal.Reason, refusal.Body);
        }));

    /// <summary>A call after which the connection carries a program's stdio instead of HTTP.</summary>
    internal Task<UpgradedConnection> HijackAsync(string path, byte[] body, CancellationToken stop) => AsTask(() => TranslateErrors(() =>
    {
        var (connection, refusal) = UpgradedConnection.Open(Dial(stop), path, body, stop, Access.Lines);
        Trace?.Invoke($"POST {path}: {refusal.Status}");
        return connection ?? throw Error(refusal.Status, refusal.Reason, refusal.Body);
    }));

    internal static string Query(string path, params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var text = new StringBuilder(path);
        var separator = path.Contains('?', StringComparison.Ordinal) ? '&' : '?';
        foreach (var (name, value) in parameters)
        {
            if (value is null)
                continue;
            text.Append(separator).Append(name).Append('=').Append(IsPlain(value) ? value : Uri.EscapeDataString(value));
            separator = '&';
        }
        return text.ToString();
    }

    /// <summary>
    /// Escapes a name for use in a path. The slashes and colons of image names stay, because servers do not decode an escaped slash.
    /// </summary>
    internal static string Name(string name) => IsPlain(name) ? name :
        Uri.EscapeDataString(name).Replace("%2F", "/", StringComparison.Ordinal).Replace("%3A", ":", StringComparison.Ordinal)
            .Replace("%40", "@", StringComparison.Ordinal);

    /// <summary>Whether nothing needs escaping. This check avoids loading the code for it.</summary>
    private static bool IsPlain(string text)
    {
        foreach (var c in text)
        {
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.'))
                return false;
        }
        return true;
    }

    /// <summary>The value of the <c>filters</c> parameter; null without filters.</summary>
    internal static string? Filters(IReadOnlyDictionary<string, IReadOnlyList<string>> filters) =>
        filters.Count == 0 ? null : Encoding.UTF8.GetString(ModelJson.Write(new Dictionary<string, IReadOnlyList<string>>(filters)));

    private static T Read<T>(byte[] body, string path) => Read(static text => ModelJson.Read<T>(text), body, path);

    private static T Read<T>(Func<byte[], T> read, byte[] body, string path)
    {
        try
        {
            return read(body);
        }
        catch (JsonException e)
        {
            throw new EngineException(200, $"unexpected response from the daemon to {path}: {e.Message}", []);
        }
    }

    /// <summary>Puts an exception into the task, because callers expect errors when they await.</summary>
    private static Task<T> AsTask<T>(Func<T> call)
    {
        try
        {
            return Task.FromResult(call());
        }
        catch (OperationCanceledException e) when (e.CancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled<T>(e.CancellationToken);
        }
        catch (Exception e)
        {
            return Task.FromException<T>(e);
        }
    }

    private byte[] Send(HttpMethod method, string path, byte[]? body, CancellationToken stop, RegistryHeader? credentials = null)
    {
        var wireResponse = prefetched.Take(method, new(path, credentials))
            ?? TranslateErrors(() => wire.Send(method, path, body, stop, Access.Lines + credentials?.Line));
        Trace?.Invoke($"{method} {path}: {wireResponse.Status}");
        if (FindOutdated(wireResponse.Server, method, path, wireResponse.Status) is { } outdated)
            throw outdated;
        return wireResponse.Status is (>= 200 and < 300) or 304
            ? wireResponse.Body
            : throw Error(wireResponse.Status, wireResponse.Reason, wireResponse.Body);
    }

    /// <summary>
    /// An older daemon would drop the settings that it does not know. Every response names its release, and a command that sends settings
    /// mostly reads first, so the refusal needs no request of its own.
    /// </summary>
    /// <param name="server">The header <c>Server</c>, such as <c>orch/0.15.0 (linux)</c>.</param>
    private OutdatedDaemonException? FindOutdated(string? server, HttpMethod method, string path, int status)
    {
        if (AcceptsOutdated || path is "/version" or "/info" or "/_ping")
            return null;
        if (server?.Split(['/', ' ']) is not ["orch", var release, ..] || !OldestRelease.IsAfter(release))
            return null;
        var hasActed = method != HttpMethod.Get && method != HttpMethod.Head && status < 300;
        return new($"the daemon at {Address.Url} runs orch {release}, which this client does not support: {OldestRelease.Advice}. "
            + $"Until then, use the client of {OldestRelease.Version}"
            + (hasActed ? $"\nThe daemon has accepted {method} {path}, but may have ignored a part of it." : ""));
    }

    private T TranslateErrors<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (SocketException e)
        {
            throw Unreachable(e);
        }
        catch (IOException e)
        {
            throw BrokenOff(e);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, HttpContent? body, CancellationToken stop, RegistryHeader? credentials = null)
    {
        prefetched.Clear();
        using var request = new HttpRequestMessage(method, path) { Content = body };
        if (credentials is not null)
            request.Headers.Add(credentials.Name, credentials.Value);
        Access.AddTo(request);
        HttpResponseMessage response;
        try
        {
            response = await Http().SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
        }
        catch (HttpRequestException e) when (e.InnerException is EngineUnreachableException inner)
        {
            throw new EngineUnreachableException(inner.Message, e);
        }
        catch (HttpRequestException e) when (Refusal(e) is { } socket)
        {
            throw Unreachable(socket);
        }
        catch (HttpRequestException e)
        {
            throw BrokenOff(e.InnerException ?? e);
        }
        Trace?.Invoke($"{method} {path}: {(int)response.StatusCode}");
        var server = response.Headers.NonValidated.TryGetValues("Server", out var values) ? values.ToString() : null;
        if (FindOutdated(server, method, path, (int)response.StatusCode) is { } outdated)
        {
            response.Dispose();
            throw outdated;
        }

        if (response.IsSuccessStatusCode || (int)response.StatusCode == 304)
            return response;
        using (response)
        {
            // The response to HEAD has no body. GET returns the same error with its message, which "not found" does not need.
            if (method == HttpMethod.Head && response.StatusCode != System.Net.HttpStatusCode.NotFound)
                (await SendAsync(HttpMethod.Get, path, null, stop)).Dispose();
            throw await ErrorAsync(response, stop);
        }
    }

    private HttpClient Http()
    {
        lock (guard)
        {
            return http ??= new HttpClient(
                HttpHandlers.Over(async (_, stop) => (managers is [] ? Dial(stop) : await DialTlsAsync(stop)).Stream))
            {
                BaseAddress = new Uri("http://orch"),
                Timeout = Timeout.InfiniteTimeSpan,
            };
        }
    }

    private void CloseFinished()
    {
        while (finished.TryDequeue(out var client))
            client.Dispose();
    }

    private DaemonConnection Dial(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        CloseFinished();
        if ((Dialer?.Invoke() ?? ssh?.Dial(stop)) is { } connection)
            return connection;
        return managers is [] ? SocketConnection.Unix(Address.Path) : DialTlsAsync(stop).GetAwaiter().GetResult();
    }

    private static EngineTls[] CreateTls(EngineAddress address, TimeProvider time) =>
        [.. address.Fallbacks.Prepend(address.Tcp!).Select(tcp => new EngineTls(tcp, (address with { Tcp = tcp }).Url, time))];

    /// <summary>Begins with the manager that was reached last. If none is reached, the error is that of the last attempt.</summary>
    private async Task<DaemonConnection> DialTlsAsync(CancellationToken stop)
    {
        var first = reachable;
        for (var tried = 1; ; tried++)
        {
            var at = (first + tried - 1) % managers.Length;
            try
            {
                var connection = await managers[at].DialAsync(stop);
                reachable = at;
                return connection;
            }
            catch (Exception away) when (away is SocketException or EngineUnreachableException && tried < managers.Length)
            {
                Trace?.Invoke($"manager {at + 1} of {managers.Length}: {away.Message}");
            }
        }
    }

    private EngineUnreachableException BrokenOff(Exception e) =>
        new($"the connection to the daemon at {Address.Url} broke: {e.Message}", e);

    private static SocketException? Refusal(HttpRequestException e) => e.InnerException as SocketException;

    private EngineUnreachableException Unreachable(SocketException e) => new(DaemonAdvice.Describe(Address, e), e);

    private static async Task<EngineException> ErrorAsync(HttpResponseMessage response, CancellationToken stop)
    {
        var body = await response.Content.ReadAsByteArrayAsync(stop);
        return Error((int)response.StatusCode, response.ReasonPhrase, body);
    }

    private static EngineException Error(int status, string? reason, byte[] body)
    {
        try
        {
            var reply = ModelJson.Read<ProblemsReply>(body);
            return new EngineException(status, reply.Message, reply.Problems);
        }
        catch (JsonException)
        {
            var text = Encoding.UTF8.GetString(body).Trim();
            return new EngineException(status, text.Length > 0 ? text : $"the daemon answered {status} {reason}", []);
        }
    }
}
