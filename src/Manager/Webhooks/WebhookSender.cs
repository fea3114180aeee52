using System.Net;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Alerts;
using Polly;

namespace Orchestrator.Manager.Webhooks;

/// <summary>The reason why a receiver has not taken a message. It never contains the URL's path or the response's text.</summary>
/// <param name="IsPermanent">The receiver refuses this message, and may take the next one.</param>
internal sealed record WebhookFailure(string Reason, bool IsPermanent = false, TimeSpan? RetryAfter = null);

/// <summary>Posts messages to receivers.</summary>
internal sealed class WebhookSender(TimeProvider time)
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromMinutes(10);

    /// <summary>Each attempt has its own connection: messages are rare. A redirect would turn the POST into a GET.</summary>
    internal Func<HttpMessageHandler> Connect { get; init; } = static () => new SocketsHttpHandler
    {
        AllowAutoRedirect = false, UseCookies = false, Proxy = new EnvironmentProxy(Environment.GetEnvironmentVariable),
    };

    /// <summary>Repeats the request with growing delays. Returns null when the receiver has taken the message.</summary>
    /// <param name="onRetry">Receives each failure after which the request is repeated.</param>
    internal async Task<WebhookFailure?> SendAsync(
        WebhookReceiver receiver, WebhookMessage message, int maxRetries, Action<WebhookFailure> onRetry, CancellationToken stop)
    {
        var pipeline = new ResiliencePipelineBuilder<WebhookFailure?> { TimeProvider = time }
            .AddRetry(new()
            {
                ShouldHandle = static a => ValueTask.FromResult(a.Outcome.Result is { IsPermanent: false }),
                MaxRetryAttempts = maxRetries,
                BackoffType = DelayBackoffType.Exponential,
                Delay = FirstDelay,
                MaxDelay = MaxDelay,
                DelayGenerator = static a => ValueTask.FromResult(a.Outcome.Result?.RetryAfter),
                OnRetry = a =>
                {
                    onRetry(a.Outcome.Result!);
                    return ValueTask.CompletedTask;
                },
            })
            .Build();
        // The simulation replays this on one thread.
        var context = ResilienceContextPool.Shared.Get(continueOnCapturedContext: true, stop);
        try
        {
            return await pipeline.ExecuteAsync(async c => await SendOnceAsync(receiver, message, c.CancellationToken), context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    internal async Task<WebhookFailure?> SendOnceAsync(WebhookReceiver receiver, WebhookMessage? message, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, time, stop);
        using var http = new HttpMessageInvoker(Connect());
        using var request = WebhookRequests.Build(receiver, message);
        try
        {
            using var response = await http.SendAsync(request, deadline.Token);
            return response.IsSuccessStatusCode ? null : Explain(response);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new($"it has not responded within {Timeout.TotalSeconds:0} s");
        }
        catch (HttpRequestException failure)
        {
            return new($"it cannot be reached: {failure.GetBaseException().Message}");
        }
    }

    private WebhookFailure Explain(HttpResponseMessage response)
    {
        var status = response.StatusCode;
        var isRefused = status is HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge or HttpStatusCode.UnsupportedMediaType
            or HttpStatusCode.UnprocessableEntity;
        var advice = isRefused ? ": check its format" : (int)status is >= 300 and < 500 and not (408 or 429) ? ": check its URL" : "";
        var wait = response.Headers.RetryAfter is { } after ? after.Delta ?? after.Date - time.GetUtcNow() : null;
        return new(
            FormattableString.Invariant($"it responds with the status {(int)status}{advice}"), isRefused,
            wait > MaxRetryAfter ? MaxRetryAfter : wait < FirstDelay ? FirstDelay : wait);
    }
}
