using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// A request to one service, through all its attempts: the client's own request, or one to an authentication or error service.
/// </summary>
internal sealed class ServiceCall(BackendBalancer balancer, TaskRequest request)
{
    internal BackendBalancer Balancer => balancer;

    internal TaskRequest Request => request;

    internal RequestBody? Body { get; init; }

    /// <summary>The value of the client's sticky cookie.</summary>
    internal string? Sticky { get; init; }

    /// <summary>Takes the head of the response. True: the client does not get that response.</summary>
    internal Func<HttpResponse, bool>? Admit { get; init; }

    /// <summary>The target of the last attempt.</summary>
    internal BackendTarget? Target { get; set; }

    /// <summary>Completes the head of the task's response for the client.</summary>
    internal void BeginResponse(Exchange exchange)
    {
        exchange.BeginResponse();
        if (request.Route.StickyCookie is not { } cookie || StickyCookie.Find(Sticky ?? "", balancer.Backends) == Target!.Backend)
            return;
        var (value, secure) = (StickyCookie.Add(Sticky, Target.Backend), exchange.IsHttps ? "; Secure" : "");
        exchange.Http.Response.Headers.Append(HeaderNames.SetCookie, $"{cookie}={value}; Path=/; HttpOnly; SameSite=Lax{secure}");
    }
}
