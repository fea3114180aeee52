using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Responses;

/// <summary>Gets the page for a status from another service, as Traefik's middleware <c>errors</c> does.</summary>
internal sealed class ErrorServiceCall(BackendTable backends, RequestForwarder forwarder)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Whether a response with this status is dropped. Call <see cref="TryRespondAsync"/> afterwards.</summary>
    internal static bool Takes(Exchange exchange, int status)
    {
        if (exchange.Route!.Spec.ErrorService is { } config && config.Covers(status))
            exchange.ReplacedStatus = status;
        return exchange.ReplacedStatus is not null;
    }

    /// <summary>False if the service has no page for the request's end.</summary>
    /// <param name="failure">That of the call before.</param>
    internal async ValueTask<bool> TryRespondAsync(Exchange exchange, ForwardFailure? failure)
    {
        if (failure is { Kind: not FailureKind.Client } && !exchange.HasResponse && Takes(exchange, failure.Status))
            exchange.Error = failure.Reason;
        if (exchange.ReplacedStatus is not { } original || failure?.Kind == FailureKind.Client)
            return false;
        var config = exchange.Route!.Spec.ErrorService!;
        exchange.Http.Response.Clear();
        var own = backends.Find(new(config.Service)) is { } balancer
            ? await forwarder.ForwardAsync(exchange, Ask(exchange, balancer, config, original))
            : new(FailureKind.Unreachable, original, "the service has no running task");
        if (own is not null)
            await exchange.FailAsync(own with { Status = original, Reason = $"the error page: {own.Reason}", IsExcused = true });
        return true;
    }

    private static ServiceCall Ask(Exchange exchange, BackendBalancer balancer, ErrorServiceConfig config, int original)
    {
        var status = config.Rewrite(original);
        var target = config.Query
            .Replace("{status}", status.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("{originalStatus}", original.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("{url}", Uri.EscapeDataString(exchange.Url), StringComparison.Ordinal);
        var server = new HttpRoute { Port = config.Port, Timeout = Timeout };
        var headers = RequestHeaders.CopyWithoutBody(exchange.Http.Request.Headers);
        return new(balancer, new(server, HttpMethods.Get, target, "", headers)) { Admit = Keep };

        bool Keep(HttpResponse response)
        {
            response.StatusCode = status;
            return false;
        }
    }
}
