namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Collects the headers that the <c>headers</c> middlewares of one router set.</summary>
internal sealed class TraefikHeaders(TraefikProblems problems)
{
    private const string Prefix = "headers.";

    internal Dictionary<string, string> Request { get; } = new(StringComparer.OrdinalIgnoreCase);

    internal Dictionary<string, string> Response { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>A later middleware sees a request later and a response earlier, so the first value of a response header stays.</summary>
    /// <param name="label">An option of <paramref name="middleware"/>.</param>
    internal void Add(TraefikLabel label, TraefikSection middleware)
    {
        switch (label.Name.Split('.', 3))
        {
            case [_, "customrequestheaders" or "customresponseheaders", var name] when RouteValidation.IsConnectionHeader(name):
                problems.Ignore(label, "the proxy sets this header itself, also for WebSockets");
                break;
            case [_, "customrequestheaders", _]:
                Request[label.Option.Split('.', 3)[2]] = label.Value;
                break;
            case [_, "customresponseheaders", _]:
                Response.TryAdd(label.Option.Split('.', 3)[2], label.Value);
                break;
            case [_, "stsincludesubdomains" or "stspreload" or "forcestsheader"]:
                break; // parts of stsseconds, whose header is always sent
            case [_, "hostsproxyheaders" or "sslproxyheaders", ..]:
            case [_, "isdevelopment" or "sslforcehost"] when label.Flag == false:
                break; // they only concern how Traefik itself reads a request
            case [_, var option] when SecurityHeader(option, label, middleware) is var (name, value):
                if (value.Length > 0)
                    Response.TryAdd(name, value);
                break;
            default:
                problems.Ignore(label);
                break;
        }
    }

    /// <summary>Null for an unknown option, and an empty value for one that is switched off.</summary>
    private static (string Name, string Value)? SecurityHeader(string option, TraefikLabel label, TraefikSection middleware)
    {
        return option switch
        {
            "stsseconds" => ("Strict-Transport-Security", label.Value is "" or "0" ? ""
                : $"max-age={label.Value}{When("stsincludesubdomains", "; includeSubDomains")}{When("stspreload", "; preload")}"),
            "framedeny" => ("X-Frame-Options", Custom("customframeoptionsvalue") ?? When(option, "DENY")),
            "customframeoptionsvalue" => ("X-Frame-Options", label.Value),
            "contenttypenosniff" => ("X-Content-Type-Options", When(option, "nosniff")),
            "browserxssfilter" => ("X-XSS-Protection", Custom("custombrowserxssvalue") ?? When(option, "1; mode=block")),
            "custombrowserxssvalue" => ("X-XSS-Protection", label.Value),
            "contentsecuritypolicy" => ("Content-Security-Policy", label.Value),
            "contentsecuritypolicyreportonly" => ("Content-Security-Policy-Report-Only", label.Value),
            "referrerpolicy" => ("Referrer-Policy", label.Value),
            "permissionspolicy" => ("Permissions-Policy", label.Value),
            "featurepolicy" => ("Feature-Policy", label.Value),
            _ => null,
        };

        string When(string flag, string text) => middleware.Find(Prefix + flag)?.Flag == true ? text : "";

        string? Custom(string name) => middleware.Find(Prefix + name)?.Value is { Length: > 0 } value ? value : null;
    }
}
