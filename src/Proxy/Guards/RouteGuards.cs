using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Responses;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Guards;

/// <summary>The checks of a request's guarded routes.</summary>
internal sealed class RouteGuards(BackendTable backends, RequestForwarder forwarder, TimeProvider time)
{
    internal const string WithheldReason = "the route is not served, because its protection cannot be applied";
    internal const string ForbiddenReason = "the client's address is not allowed";

    private readonly RateLimiter rates = new();
    private readonly BasicAuthenticator logins = new(time);
    private readonly ErrorServiceCall errors = new(backends, forwarder);

    /// <summary>The checks that come before a redirect to HTTPS.</summary>
    internal static GuardRefusal? CheckAccess(Exchange exchange)
    {
        foreach (var guard in exchange.Guards)
        {
            if (guard.IsWithheld)
                return new(503, WithheldReason);
            if (guard.Allow?.Contains(exchange.Client) == false && guard.Spec.Satisfy == SatisfyRule.All)
                return new(403, ForbiddenReason);
        }

        return null;
    }

    internal GuardRefusal? CheckRates(Exchange exchange)
    {
        foreach (var guard in exchange.Guards)
        {
            if (guard.Spec.RateLimit is { } limit
                && rates.Take(guard.RateKey, limit, exchange.Client, exchange.Began) is { Ticks: > 0 } wait)
                return new(429, "too many requests", wait);
        }

        return null;
    }

    /// <summary>Returns whether the request has passed. If not, the client has its response.</summary>
    internal async ValueTask<bool> AuthenticateAsync(Exchange exchange)
    {
        // All passwords come first, because a server of forward authentication may replace the client's Authorization.
        foreach (var guard in exchange.Guards)
        {
            if (guard.Users is { } users && !guard.AdmitsByAddress(exchange.Client) && !await CheckPasswordAsync(exchange, users))
                return false;
        }

        foreach (var guard in exchange.Guards)
        {
            if (guard.Auth is { } auth && !guard.AdmitsByAddress(exchange.Client) && !await AskAsync(exchange, auth))
                return false;
        }

        return true;
    }

    private async ValueTask<bool> CheckPasswordAsync(Exchange exchange, BasicUsers users)
    {
        var authorization = exchange.Http.Request.Headers.Authorization;
        exchange.User = BasicAuthenticator.FindUser(authorization);
        var result = await logins.CheckAsync(users, authorization, exchange.Client);
        if (result == LoginResult.Accepted)
            return true;
        if (result == LoginResult.Refused)
            exchange.Http.Response.Headers.WWWAuthenticate = users.Challenge;
        await (result == LoginResult.Refused
            ? exchange.RefuseAsync(401, "a valid user and password are required")
            : new GuardRefusal(429, "too many passwords wait for their check", TimeSpan.FromSeconds(1)).SendAsync(exchange));
        return false;
    }

    /// <summary>It fails closed: only a response with a status of 2xx admits the request.</summary>
    private async ValueTask<bool> AskAsync(Exchange exchange, ForwardAuth auth)
    {
        var failure = backends.Find(auth.Service) is { } balancer
            ? await forwarder.ForwardAsync(exchange, auth.Ask(exchange, balancer))
            : new(FailureKind.Unreachable, 503, "the service has no running task");
        if (exchange.ReplacedStatus is not null)
        {
            await ReplaceRefusalAsync(exchange, auth);
            return false;
        }

        if (failure is not null)
            await exchange.FailAsync(
                failure.Kind == FailureKind.Client ? failure : failure with { Reason = $"forward authentication: {failure.Reason}" });
        if (failure is not null || exchange.HasResponse)
            return false;
        exchange.Backend = null;
        return true;
    }

    private async Task ReplaceRefusalAsync(Exchange exchange, ForwardAuth auth)
    {
        exchange.Http.Response.Clear();
        if (auth.FindLogin(exchange) is { } login)
            await exchange.RedirectAsync(login, isPermanent: false);
        else
            await errors.TryRespondAsync(exchange, failure: null);
    }
}

/// <summary>The response to a request that has not passed a check.</summary>
internal sealed record GuardRefusal(int Status, string Reason, TimeSpan? RetryAfter = null)
{
    internal Task SendAsync(Exchange exchange)
    {
        if (RetryAfter is { } wait)
            exchange.Http.Response.Headers.RetryAfter = Math.Ceiling(wait.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return exchange.RefuseAsync(Status, Reason);
    }
}
