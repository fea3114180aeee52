using System.Net;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Alerts;
using Polly;

namespace Orchestrator.Manager.Webhooks;

/// <summary>The reason why a receiver has not taken a message. It never contains a webhook's path or its response's text.</summary>
/// <param name="IsPermanent">The receiver refuses this message, and may take the next one.</param>
internal sealed record WebhookFailure(string Reason, bool IsPermanent = false, TimeSpan? RetryAfter = null);

/// <summary>Posts messages to webhooks, and hands them to mail servers.</summary>
internal sealed class WebhookSender(TimeProvider time)
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A mail takes several round trips, and servers delay their greeting against spam.</summary>
    internal static readonly TimeSpan MailTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromMinutes(10);

    /// <summary>Each attempt has its own connection: messages are rare. A redirect would turn the POST into a GET.</summary>
    internal Func<HttpMessageHandler> Connect { get; init; } = HttpHandlers.Create;

    /// <inheritdoc cref="MailSender.SendAsync"/>
    internal Func<Mail, CancellationToken, Task<string>> SendMail { get; init; } = MailSender.SendAsync;

    /// <summary>Returns the content of a secret. Each attempt reads it, so a corrected password counts at once.</summary>
    internal required Func<string, byte[]?> FindSecret { get; init; }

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
        var logins = new LoginBackoff(time);

        // The simulation replays this on one thread.
        var context = ResilienceContextPool.Shared.Get(continueOnCapturedContext: true, stop);
        try
        {
            return await pipeline.ExecuteAsync(
                async c => (await AttemptAsync(receiver, message, logins, c.CancellationToken)).Failure, context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    /// <summary>Makes one attempt, and returns its outcome with a mail server's reply.</summary>
    internal async Task<ReceiverStatus> TestAsync(WebhookReceiver receiver, WebhookMessage message, CancellationToken stop)
    {
        var (failure, reply) = await AttemptAsync(receiver, message, new(time), stop);
        return receiver.Mail is { } url
            ? new() { Host = url.Server, MailTo = url.To, Error = failure?.Reason, Reply = reply }
            : new() { Host = receiver.Host, Format = receiver.Format, Error = failure?.Reason };
    }

    internal async Task<WebhookFailure?> SendOnceAsync(WebhookReceiver receiver, WebhookMessage? message, CancellationToken stop) =>
        (await AttemptAsync(receiver, message, new(time), stop)).Failure;

    private async Task<(WebhookFailure? Failure, string? Reply)> AttemptAsync(
        WebhookReceiver receiver, WebhookMessage? message, LoginBackoff logins, CancellationToken stop) =>
        receiver.Mail is null ? (await PostAsync(receiver, message, stop), null) : await MailAsync(receiver, message!, logins, stop);

    private async Task<WebhookFailure?> PostAsync(WebhookReceiver receiver, WebhookMessage? message, CancellationToken stop)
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

    private async Task<(WebhookFailure? Failure, string? Reply)> MailAsync(
        WebhookReceiver receiver, WebhookMessage message, LoginBackoff logins, CancellationToken stop)
    {
        var url = receiver.Mail!;
        var mail = Mail.Create(receiver, message, url.Secret is { } secret ? FindSecret(secret) : null);
        if (url.Secret is not null && mail.Password is null)
            return (new($"its password is missing: store it with \"orch secret create {url.Secret} -\""), null);
        using var deadline = new Deadline(MailTimeout, time, stop);
        try
        {
            return (null, await logins.SendAsync(mail, () => SendMail(mail, deadline.Token)));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            var advice = "check its port, which some hosting providers block. Port 465 needs smtps://";
            return (new($"it has not responded within {MailTimeout.TotalSeconds:0} s: {advice}"), null);
        }
        catch (MailException failure)
        {
            return (new(failure.Message, IsPermanent: failure.Fault == MailFault.Message), null);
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
