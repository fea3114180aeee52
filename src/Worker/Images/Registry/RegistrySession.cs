using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Polly;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// Calls one endpoint about one repository. Authenticates the calls if the registry asks for it, and repeats them while it is busy.
/// </summary>
internal sealed partial class RegistrySession : IDisposable
{
    private readonly RegistryClientSettings host;
    private readonly RegistryAuth credentials;
    private readonly HttpClient http;
    private readonly IWebProxy? proxy;
    private readonly SemaphoreSlim tokenLock = new(1);
    private readonly ResiliencePipeline<HttpResponseMessage> untilFree;
    private readonly ImmutableArray<string> scopes;
    private ImmutableArray<string> optionalScopes = [];
    private volatile AuthenticationHeaderValue? authorization;

    /// <param name="scopes">The scopes of the calls, as token services name it (<c>repository:library/busybox:pull</c>).</param>
    internal RegistrySession(
        RegistryEndpoint endpoint, ImmutableArray<string> scopes, RegistryAuth credentials, RegistryClientSettings host)
    {
        // The credentials are the registry's and must not be sent to a mirror.
        (Endpoint, this.scopes, this.credentials,
            this.host) = (endpoint, scopes, endpoint.IsMirror ? RegistryAuth.Anonymous : credentials, host);
        if (this.credentials.RegistryToken is { Length: > 0 } token)
            authorization = new("Bearer", token);
        var handler = Handler(endpoint, host);
        proxy = handler.UseProxy ? handler.Proxy : null;
        http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        untilFree = UntilFree();
        http.DefaultRequestHeaders.UserAgent.Add(new ProductInfoHeaderValue("orch", null));
    }

    internal RegistryEndpoint Endpoint { get; }

    /// <summary>Whether the endpoint has responded to any call.</summary>
    internal bool HasResponded { get; private set; }

    public void Dispose()
    {
        http.Dispose();
        tokenLock.Dispose();
    }

    /// <summary>Sends a call and repeats it while the registry is busy. The caller must check the response's status.</summary>
    /// <param name="path">Relative to the endpoint, or a complete address, as registries return for uploads.</param>
    /// <param name="shape">Adds headers and body; called again for each attempt.</param>
    /// <exception cref="ImageException"><see cref="ImageFault.Unreachable"/>, or <see cref="ImageFault.Denied"/>.</exception>
    internal async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, Action<HttpRequestMessage>? shape, CancellationToken stop)
    {
        // The registry itself answers sooner than a mirror that asks to wait.
        return Endpoint is { IsMirror: true, Member: null, Cluster: null }
            ? await SendOnceAsync(method, path, shape, stop)
            : await untilFree.ExecuteAsync(async token => await SendOnceAsync(method, path, shape, token), stop);
    }

    /// <summary>Like <see cref="SendAsync"/>, but does not repeat the call.</summary>
    internal async Task<HttpResponseMessage> SendOnceAsync(
        HttpMethod method, string path, Action<HttpRequestMessage>? shape, CancellationToken stop)
    {
        var address = new Uri(Endpoint.Address, path);
        var (response, proof) = await AskAsync(method, address, shape, stop);
        if (response.StatusCode != HttpStatusCode.Unauthorized || !IsOwn(response.RequestMessage!.RequestUri!)
            || !await AuthenticateAsync(response, proof, stop))
            return response;
        response.Dispose();
        return (await AskAsync(method, address, shape, stop)).Response;
    }

    /// <summary>Reads the next bytes of a response. Every body is read here, so that none can stall a call for ever.</summary>
    /// <exception cref="ImageException"><see cref="ImageFault.Unreachable"/>.</exception>
    internal async Task<int> ReadAsync(Stream body, Memory<byte> buffer, string what, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(host.IdleTimeout);
        try
        {
            return await body.ReadAsync(buffer, timeout.Token);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            throw Unreachable($"failed while sending {what}: {e.Message}", e);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw Unreachable($"sent nothing for {host.IdleTimeout.TotalSeconds} s during {what}", e);
        }
    }

    /// <summary>Whether the address may be asked: if the endpoint's certificate is checked, only encrypted ones are.</summary>
    internal bool MayAsk(Uri address) => !Endpoint.Verified || !RedirectPlan.IsDowngrade(Endpoint.Address, address);

    /// <summary>Follows redirects. Each call has the authorization only if it goes to the registry itself.</summary>
    private async Task<(HttpResponseMessage Response, AuthenticationHeaderValue? Proof)> AskAsync(
        HttpMethod method, Uri address, Action<HttpRequestMessage>? shape, CancellationToken stop)
    {
        for (var followed = 0; ; followed++)
        {
            var ownProof = IsOwn(address) ? authorization : null;
            using var request = new HttpRequestMessage(method, address);
            request.Headers.Authorization = ownProof;
            shape?.Invoke(request);
            if (method == HttpMethod.Get)
                request.Content = null; // a redirect can turn an upload into a GET
            var response = await GetResponseAsync(request, stop);
            HasResponded = true;
            if (RedirectPlan.Next(method, address, response.StatusCode, response.Headers.Location) is not { } next)
                return (response, ownProof);
            response.Dispose();
            if (!MayAsk(next.Address))
            {
                throw new ImageException(
                    ImageFault.Refused,
                    $"{Endpoint.Name} redirects to {next.Address.GetLeftPart(UriPartial.Authority)}, which is not encrypted: start the daemon with --insecure-registry {Endpoint.Registry} to allow that");
            }

            if (followed == RedirectPlan.MaxRedirects)
                throw new ImageException(ImageFault.Refused,
                    $"{Endpoint.Name} redirects without an end, at last to {next.Address.GetLeftPart(UriPartial.Path)}");
            (method, address) = next;
        }
    }

    private bool IsOwn(Uri address) => RedirectPlan.IsOwn(Endpoint.Address, address);

    /// <summary>Repeats a call while the registry is busy. After the last attempt the call returns that attempt's response.</summary>
    private ResiliencePipeline<HttpResponseMessage> UntilFree() => !host.HasRetries ? ResiliencePipeline<HttpResponseMessage>.Empty :
        new ResiliencePipelineBuilder<HttpResponseMessage> { TimeProvider = host.Time }
        .AddRetry(new()
        {
            MaxRetryAttempts = host.Attempts - 1,
            ShouldHandle = a => ValueTask.FromResult(
                a.Outcome.Result is { } received && IsBusy(received.StatusCode) && !(RetryAfter(received) > host.MaxRetryAfter)),
            DelayGenerator = a => ValueTask.FromResult<TimeSpan?>(RetryAfter(a.Outcome.Result!) ?? host.RetryDelay(a.AttemptNumber + 1)),
        })
        .Build();

    /// <summary>Completes if the endpoint answers, with whatever status; else throws.</summary>
    internal async Task PingAsync(CancellationToken stop) => (await SendAsync(HttpMethod.Get, "v2/", null, stop)).Dispose();

    /// <summary>Throws the error in the response unless it is a success.</summary>
    /// <param name="subject">The requested object, for the message.</param>
    internal async Task CheckAsync(HttpResponseMessage response, string subject, CancellationToken stop)
    {
        if (response.IsSuccessStatusCode)
            return;
        var detail = await this.ErrorTextAsync(response, stop);
        throw response.StatusCode switch
        {
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden when response.RequestMessage?.RequestUri is { } at && !IsOwn(at) =>
                new ImageException(ImageFault.Denied, $"{subject}: {Endpoint.Name} refers to {at.Authority}, which answered {detail}"),
            HttpStatusCode.NotFound => new ImageException(ImageFault.NotFound, $"{subject} not found: {Endpoint.Name} answered {detail}"),
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => Denied(subject, detail),
            HttpStatusCode.RequestEntityTooLarge => new(
                ImageFault.Refused, $"{subject} is larger than {Endpoint.Name}, or a proxy before it, accepts: it answered {detail}"),
            _ => Failed(response, $"{subject}: {Endpoint.Name} answered {detail}"),
        };
    }

    /// <summary>The error for an endpoint that could not be reached or did not answer completely. A peer's URL is encoded.</summary>
    internal ImageException Unreachable(string why, Exception? inner = null) =>
        new(ImageFault.Unreachable, $"{Endpoint.Name}{(Endpoint.Peer is null ? $" at {Endpoint.Address}" : "")} {why}", inner);

    private static bool IsBusy(HttpStatusCode status) =>
        status is HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable
            or HttpStatusCode.GatewayTimeout;

    private ImageException Failed(HttpResponseMessage response, string message)
    {
        if (response.StatusCode is not (HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError))
            return new(ImageFault.Refused, message);
        var wait = RetryAfter(response);
        var later = wait > TimeSpan.Zero
            ? string.Create(CultureInfo.InvariantCulture, $"; try again in {Math.Ceiling(wait.Value.TotalSeconds)} s")
            : "";
        return new(ImageFault.Busy, message + later)
        {
            RetryAfter = wait, IsRateLimit = response.StatusCode == HttpStatusCode.TooManyRequests,
        };
    }

    /// <summary>The delay that the registry asks clients to wait; null: it named none.</summary>
    private TimeSpan? RetryAfter(HttpResponseMessage response)
    {
        var wait = response.Headers.RetryAfter is { } after ? after.Delta ?? after.Date - host.Time.GetUtcNow() : null;
        return wait < TimeSpan.Zero ? TimeSpan.Zero : wait;
    }

    /// <summary>
    /// Makes the connections to an endpoint. It must not follow redirects, which would drop the authorization where the registry needs it,
    /// nor decompress, because digests refer to the bytes as they are sent.
    /// </summary>
    internal static SocketsHttpHandler Handler(RegistryEndpoint endpoint, RegistryClientSettings host)
    {
        if ((endpoint.Member ?? endpoint.Cluster) is { } connect)
        {
            var member = HttpHandlers.Over((_, stop) => connect(stop));
            member.ConnectTimeout = host.MemberConnectTimeout;
            return member;
        }

        var name = endpoint.Address.IsDefaultPort ? endpoint.Address.Host : endpoint.Address.Authority;
        var handler = HttpHandlers.Create();
        handler.ConnectTimeout = host.ConnectTimeout;
        handler.SslOptions = HostCertificates.Read(name, host.Options.CertificateRoots).Options(endpoint.Verified);
        return handler;
    }

    private ImageException Denied(string subject, string detail) => new(
        ImageFault.Denied,
        credentials.IsEmpty
            ? $"{subject}: access denied, it does not exist or may require 'login' ({Endpoint.Name} answered {detail})"
                + (lacksBasicLogin ? ": no basic auth credentials" : "") // scripts match these words
            : $"{subject}: access denied to {credentials.Login?.Name ?? "the bearer of this token"} ({Endpoint.Name} answered {detail})");

    private async Task<HttpResponseMessage> GetResponseAsync(HttpRequestMessage request, CancellationToken stop)
    {
        if (request.RequestUri is { Scheme: not ("http" or "https") } other)
            throw new ImageException(ImageFault.Refused, $"{Endpoint.Name} refers to an address with {other.Scheme}:, which is not HTTP");
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var limit = request.Content is null or BlobContent ? host.IdleTimeout : host.StoreTimeout;
        timeout.CancelAfter(limit);
        if (request.Content is BlobContent upload)
            // An upload may take long, but not one chunk of it.
            upload.OnChunk = isLast => timeout.CancelAfter(limit = isLast ? host.StoreTimeout : host.IdleTimeout);
        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
        }
        catch (HttpRequestException e)
        {
            throw Unreachable(e);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw Unreachable(e.InnerException is TimeoutException
                ? $"did not accept a connection within {host.ConnectTimeout.TotalSeconds} s"
                : $"did not answer within {limit.TotalSeconds} s", e);
        }
        finally
        {
            if (request.Content is BlobContent sent)
                sent.OnChunk = null; // a registry may answer before it has taken everything
        }
    }

    private ImageException Unreachable(HttpRequestException e) => e.InnerException switch
    {
        not AuthenticationException when proxy?.GetProxy(Endpoint.Address) is { } through =>
            Unreachable($"cannot be reached through the proxy {through.Authority}: {(e.InnerException ?? e).Message}", e),
        _ when e.HttpRequestError == HttpRequestError.NameResolutionError =>
            Unreachable("cannot be reached: this host cannot resolve its name", e),
        { } cause when Endpoint.Member is not null => Unreachable($"cannot be reached: {cause.Message}", e),
        AuthenticationException tls when !Endpoint.Verified => Unreachable($"cannot be reached over TLS: {tls.Message}", e),
        AuthenticationException tls => Unreachable(
            $"failed certificate verification: {tls.Message} Put its CA certificate in {host.Options.CertificateRoots.FirstOrDefault()}/{Endpoint.Address.Authority}/ca.crt, or start the daemon with --insecure-registry HOST", e),
        { } cause => Unreachable($"cannot be reached: {cause.Message}", e),
        null => Unreachable($"cannot be reached: {e.Message}", e),
    };
}
