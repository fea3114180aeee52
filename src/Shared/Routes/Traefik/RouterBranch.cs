using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The requests of one scheme that meet one condition of a router's rule.</summary>
/// <param name="Scheme"><c>http</c> or <c>https</c>.</param>
internal sealed record RouterBranch(TraefikRouter Router, RuleCondition Condition, string Scheme)
{
    /// <summary>No label asks for this branch, so it is not a problem if it is left out.</summary>
    public bool IsImplied { get; init; }

    /// <summary>Another router may protect some of these requests, so none of them is served.</summary>
    public bool IsCovered { get; init; }

    /// <summary>The host or URL to which the requests are redirected, preferably not their own host; null if they are forwarded.</summary>
    internal string? Redirect => Chosen?.Apply(Scheme, Condition.Host);

    internal bool IsTemporaryRedirect => Chosen is { IsTemporary: true };

    private TraefikRedirect? Chosen => (
        from redirect in Router.Redirects
        let target = redirect.Apply(Scheme, Condition.Host)
        where target is not null && (Scheme == "http" || target != Condition.Host)
        orderby target == Condition.Host
        select redirect).FirstOrDefault();

    internal bool RedirectsToHttps => Redirect == Condition.Host;

    /// <summary>The requests are for Traefik's own dashboard or API, and not for the service.</summary>
    internal bool IsForTraefik => Condition.Path is null && Router.IsForTraefik && Redirect is null;

    /// <summary>The labels because of which the requests are not served.</summary>
    internal IEnumerable<RouteBlocker> Blockers => RedirectsToHttps ? []
        : Redirect is null && Router.MissingService is { } missing ? Router.Blockers.Append(missing)
        : Router.Blockers;

    /// <summary>The options of the route that serves the requests; null if none may.</summary>
    internal HttpRoute? Served()
    {
        if (IsCovered || Condition.Unknown is not null || Blockers.Any())
            return null;
        var route = Condition.Clients.Count > 0 ? Router.Route with { Allow = Condition.Clients } : Router.Route;
        return Redirect is not { } target
            ? route
            : new()
            {
                Redirect = target, ResponseHeaders = route.ResponseHeaders, BasicAuth = route.BasicAuth, Allow = route.Allow,
                ForwardAuth = route.ForwardAuth, HasTemporaryRedirect = IsTemporaryRedirect,
            };
    }
}
