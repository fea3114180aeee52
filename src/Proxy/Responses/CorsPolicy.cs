using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Responses;

/// <summary>A route's headers for requests from other origins (the Fetch standard, section 3.2).</summary>
internal sealed class CorsPolicy(CorsConfig config, Func<string, Regex> compile)
{
    private readonly Regex[] patterns = [.. config.OriginPatterns.Select(compile)];
    private readonly bool admitsAll = config.Origins.Contains("*");

    /// <summary>A browser sends a preflight without credentials, so the proxy answers it before any authentication.</summary>
    internal static bool IsPreflight(HttpRequest request) =>
        HttpMethods.IsOptions(request.Method) && request.Headers is { Origin.Count: > 0, AccessControlRequestMethod.Count: > 0 };

    internal Task RespondToPreflightAsync(Exchange exchange)
    {
        var (request, response) = (exchange.Http.Request.Headers, exchange.Http.Response.Headers);
        if (!Admits(exchange.Origin))
            return exchange.RefuseAsync(403, "the origin is not allowed");
        response.AccessControlAllowMethods = Allowed(config.Methods, request.AccessControlRequestMethod);
        response.AccessControlAllowHeaders = Allowed(config.Headers, request.AccessControlRequestHeaders);
        response.AccessControlMaxAge = config.MaxAge is { } age ? Math.Floor(age.TotalSeconds).ToString(CultureInfo.InvariantCulture)
            : null;
        response.Vary = "Access-Control-Request-Method, Access-Control-Request-Headers";
        exchange.Http.Response.StatusCode = StatusCodes.Status204NoContent;
        exchange.BeginResponse();
        return Task.CompletedTask;
    }

    /// <summary>The route's policy replaces the task's.</summary>
    internal void Apply(string origin, IHeaderDictionary response)
    {
        var isAdmitted = Admits(origin);
        response.AccessControlAllowOrigin = !isAdmitted ? null : admitsAll ? "*" : origin;
        response.AccessControlAllowCredentials = isAdmitted && config.Credentials ? "true" : null;
        if (isAdmitted && config.Expose.Count > 0)
            response.AccessControlExposeHeaders = string.Join(", ", config.Expose);
        if (!admitsAll && !HopByHop.Lists(response.Vary.ToString(), "Origin"))
            response.Vary = StringValues.Concat(response.Vary, "Origin");
    }

    private static string? Allowed(IReadOnlyList<string> configured, StringValues requested) =>
        configured.Count > 0 && !configured.Contains("*") ? string.Join(", ", configured)
        : requested.ToString() is [_, ..] asked && IsPrintable(asked) ? asked
        : null;

    private static bool IsPrintable(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private bool Admits(string origin) => admitsAll || (origin.Length > 0 && IsPrintable(origin)
        && (config.Origins.Contains(origin, StringComparer.OrdinalIgnoreCase) || Array.Exists(patterns, one => one.IsMatch(origin))));
}
