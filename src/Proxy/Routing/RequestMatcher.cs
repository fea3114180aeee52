using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Forwarding;
using Orchestrator.Proxy.Guards;
using Orchestrator.Proxy.Responses;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Routing;

/// <summary>Tests requests for one condition of a route.</summary>
internal sealed class RequestMatcher(RouteCondition condition, Func<string, Regex> compile)
{
    private readonly Regex? pattern = condition.Pattern is { } text ? compile(text) : null;
    private readonly AddressRanges? clients = condition.Subject == ConditionSubject.Client ? AddressRanges.Parse(condition.Values) : null;

    /// <param name="isLenient">The lenient reading of the path may meet the condition too, as for a route's protection.</param>
    internal bool Matches(HttpRequest request, RequestTarget target, bool isLenient) => condition.Subject switch
    {
        ConditionSubject.Method => Test(request.Method) != condition.IsNegated,
        ConditionSubject.Header => Test(request.Headers[condition.Name ?? ""]) != condition.IsNegated,
        ConditionSubject.Query => Test(request.Query[condition.Name ?? ""]) != condition.IsNegated,
        ConditionSubject.Client => clients!.Contains(ForwardedHeaders.ReadClient(request.Headers)) != condition.IsNegated,

        // An excluded path is excluded in both readings.
        _ when condition.IsNegated => !Test(target.Path) && (isLenient || !Test(target.LoosePath)),
        _ => Test(target.Path) || (isLenient && Test(target.LoosePath)),
    };

    /// <summary>Whether it is the preflight of a request that may match. That names the method and the headers, without values.</summary>
    internal bool MatchesPreflight(HttpRequest request) => CorsPolicy.IsPreflight(request) && condition.Subject switch
    {
        ConditionSubject.Method => Test(request.Headers.AccessControlRequestMethod) != condition.IsNegated,
        ConditionSubject.Header => HopByHop.Lists(request.Headers.AccessControlRequestHeaders.ToString(), condition.Name ?? ""),
        _ => false,
    };

    private bool Test(StringValues values)
    {
        foreach (var value in values)
        {
            if (pattern?.IsMatch(value!) ?? (condition.Values.Count == 0 || condition.Values.Contains(value, StringComparer.Ordinal)))
                return true;
        }

        return false;
    }
}
