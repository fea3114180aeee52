using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;
using Polly;

namespace Orchestrator.Runtime.Plugins;

/// <summary>Calls one plugin: a POST with JSON for each method.</summary>
public sealed class PluginCaller : IDisposable
{
    /// <summary>The time for which a call that does not reach the plugin is retried, as with Docker. A plugin may be starting.</summary>
    public static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(30);

    private const int MaxResponseBytes = 16 << 20;
    private static readonly MediaTypeHeaderValue Json = new("application/json");

    private readonly PluginLocation location;
    private readonly TimeProvider time;
    private readonly HttpClient http;

    public PluginCaller(PluginLocation location, TimeProvider time)
    {
        this.location = location;
        this.time = time;
        http = new HttpClient(Handler(location))
        {
            BaseAddress = location.Address.Scheme is "unix"
                ? new Uri("http://plugin")
                : new Uri($"{(location.Address.Scheme is "https" ? "https" : "http")}://{location.Address.Authority}"),
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxResponseBytes,
        };
        http.DefaultRequestHeaders.Accept.Add(new("application/vnd.docker.plugins.v1.2+json"));
    }

    /// <summary>Calls a method, and repeats the call while the plugin cannot be reached.</summary>
    /// <exception cref="PluginException">The plugin refused, or did not answer in time.</exception>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        PluginMethod<TRequest, TResponse> method, TRequest request, CancellationToken stop)
        where TResponse : class
    {
        try
        {
            return await RetryPipeline<HttpRequestException>(time)
                .ExecuteAsync(async token => await AskAsync(method, request, method.Timeout, token), stop);
        }
        catch (HttpRequestException e)
        {
            throw Unreachable(method.Name, e);
        }
    }

    /// <summary>Calls a method once, and waits only this long.</summary>
    /// <exception cref="PluginException">The plugin refused, or did not answer in time.</exception>
    public async Task<TResponse> TryAsync<TRequest, TResponse>(
        PluginMethod<TRequest, TResponse> method, TRequest request, TimeSpan limit, CancellationToken stop)
        where TResponse : class
    {
        try
        {
            return await AskAsync(method, request, limit, stop);
        }
        catch (HttpRequestException e)
        {
            throw Unreachable(method.Name, e);
        }
    }

    /// <summary>Repeats work that fails in this way after 1, 2, 4 and 8 seconds, within <see cref="RetryTimeout"/>.</summary>
    public static ResiliencePipeline RetryPipeline<TFailure>(TimeProvider time, Func<TFailure, bool>? passes = null)
        where TFailure : Exception
    {
        var start = time.GetTimestamp();
        return new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new()
            {
                ShouldHandle = tried => ValueTask.FromResult(
                    tried.Outcome.Exception is TFailure failure && (passes is null || passes(failure))
                        && time.GetElapsedTime(start) + Pause(tried.AttemptNumber) < RetryTimeout),
                MaxRetryAttempts = int.MaxValue,
                DelayGenerator = tried => ValueTask.FromResult<TimeSpan?>(Pause(tried.AttemptNumber)),
            })
            .Build();
    }

    public void Dispose() => http.Dispose();

    private static TimeSpan Pause(int attempt) => TimeSpan.FromSeconds(Math.Min(1 << Math.Min(attempt, 5), RetryTimeout.TotalSeconds));

    private async Task<TResponse> AskAsync<TRequest, TResponse>(
        PluginMethod<TRequest, TResponse> method, TRequest request, TimeSpan limit, CancellationToken stop)
        where TResponse : class
    {
        using var deadline = new Deadline(limit, time, stop);
        var body = request is NoRequest ? [] : method.Request.Write(request);
        using var message = new HttpRequestMessage(HttpMethod.Post, "/" + method.Name)
        {
            Content = new ByteArrayContent(body) { Headers = { ContentType = Json } },
        };
        try
        {
            using var response = await http.SendAsync(message, deadline.Token);
            var reply = await response.Content.ReadAsByteArrayAsync(deadline.Token);
            if (response.StatusCode != HttpStatusCode.OK)
            {
                throw new PluginException(
                    PluginFault.Refused, $"{method.Name}: {ReadError(reply) ?? $"status {(int)response.StatusCode}"}")
                {
                    IsUnknownMethod = response.StatusCode == HttpStatusCode.NotFound,
                };
            }

            // A plugin with nothing to report may respond with null.
            return method.Response.Read(reply) ?? method.Response.Read("{}"u8)!;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new PluginException(
                PluginFault.Unreachable, $"{method.Name}: plugin {location.Name} did not answer within {limit.TotalSeconds:0} seconds");
        }
        catch (JsonException e)
        {
            throw new PluginException(PluginFault.Refused,
                $"{method.Name}: plugin {location.Name} answered something other than the protocol's JSON: {e.Message}", e);
        }
    }

    /// <summary>The error in a response: the field <c>Err</c> or, from older plugins, the whole text.</summary>
    private static string? ReadError(byte[] response)
    {
        try
        {
            if (PluginJson.PluginResponse.Read(response)?.ErrorMessage is { } error)
                return error;
        }
        catch (JsonException)
        {
            // It is a text.
        }

        var text = System.Text.Encoding.UTF8.GetString(response).Trim();
        return text.Length > 0 ? text : null;
    }

    private PluginException Unreachable(string method, HttpRequestException e) =>
        new(PluginFault.Unreachable,
            $"{method}: plugin {location.Name} at {location.Address.OriginalString} cannot be reached: {(e.InnerException ?? e).Message}", e);

    private static SocketsHttpHandler Handler(PluginLocation location)
    {
        var handler = location.Address.Scheme == "unix"
            ? HttpHandlers.Over((_, stop) => RpcConnects.Unix(Uri.UnescapeDataString(location.Address.AbsolutePath))(stop))
            : HttpHandlers.Create(proxy: null);
        handler.ConnectTimeout = TimeSpan.FromSeconds(10);

        // A connection for each call: many plugins close theirs after a response without saying so.
        handler.PooledConnectionLifetime = TimeSpan.Zero;
        if (location.Address.Scheme == "https")
            handler.SslOptions = Certificates(location);
        return handler;
    }

    /// <exception cref="PluginException">A file cannot be read, or is not a certificate or key.</exception>
    private static SslClientAuthenticationOptions Certificates(PluginLocation location)
    {
        try
        {
            return Certificates(location.Tls ?? new());
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new PluginException(PluginFault.Unreachable, $"plugin {location.Name}: its certificates cannot be used: {e.Message}", e);
        }
    }

    private static SslClientAuthenticationOptions Certificates(PluginTls files)
    {
        X509Certificate2Collection authorities = [], clients = [];
        if (files is { CertFile.Length: > 0, KeyFile.Length: > 0 })
            clients.Add(X509Certificate2.CreateFromPem(InputFile.ReadText(files.CertFile), InputFile.ReadText(files.KeyFile)));
        if (!string.IsNullOrEmpty(files.CaFile))
            authorities.ImportFromPem(InputFile.ReadText(files.CaFile));
        // As with Docker, the plugin's certificate is checked only if its file names a CA.
        return new ExternalTls(authorities, clients).Options(verified: !files.InsecureSkipVerify && authorities.Count > 0);
    }
}
