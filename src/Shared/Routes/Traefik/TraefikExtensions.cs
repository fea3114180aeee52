using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>
/// Translates the middlewares that need <see cref="TraefikSetup.IsExtended"/>: forward authentication, rewrites and CORS.
/// </summary>
internal sealed class TraefikExtensions(TraefikProblems problems, Action<TraefikLabel, string> block)
{
    /// <summary>Returns the route with the option; null if the option is not of these middlewares.</summary>
    internal HttpRoute? Apply(HttpRoute route, TraefikLabel label, TraefikSection middleware) => label.Name.Split('.', 2) switch
    {
        ["forwardauth", var option] => ForwardAuth(route, option, label, middleware),
        ["compress", "includedcontenttypes"] => Compress(route, label, ""),
        ["compress", "excludedcontenttypes"] => Compress(route, label, "!"),
        ["compress", ..] => route with { Compress = route.Compress || label is not { Name: "compress", Flag: false } },
        ["addprefix", "prefix"] => Rewrite(route, new() { Pattern = "^", To = TraefikPatterns.Literal(label.Value.TrimEnd('/')) }),
        ["replacepath", "path"] => Rewrite(route, new() { Pattern = "^.+", To = TraefikPatterns.Literal(label.Value) }),
        ["replacepathregex", "regex"] =>
            Rewrite(route, TraefikPatterns.Rule(label.Value, middleware.Find("replacepathregex.replacement")?.Value ?? "")),
        ["replacepathregex", "replacement"] => route,
        ["stripprefixregex", "regex"] => Strip(route, label.Items.Select(TraefikPatterns.Pattern)),

        // A route strips one list of prefixes, and does so first.
        ["stripprefix", "prefixes"] when route.StripPrefixes.Count + route.Rewrites.Count > 0 =>
            Strip(route, label.Items.Select(Regex.Escape)),
        ["headers", var option] when option.StartsWith("accesscontrol", StringComparison.Ordinal) || option == "addvaryheader" =>
            route with { Cors = Cors(middleware) ?? route.Cors },
        _ => null,
    };

    private static HttpRoute Compress(HttpRoute route, TraefikLabel types, string mark) => route with
    {
        Compress = true, CompressTypes = [.. route.CompressTypes ?? [], .. types.Items.Select(type => mark + type.Split(';')[0].Trim())],
    };

    /// <summary>Traefik replaces only the path, so a question mark begins no query.</summary>
    private static HttpRoute Rewrite(HttpRoute route, RewriteRule rule) =>
        route with { Rewrites = [.. route.Rewrites, rule with { To = rule.To.Replace("?", "%3F", StringComparison.Ordinal) }] };

    private static HttpRoute Strip(HttpRoute route, IEnumerable<string> patterns) =>
        Rewrite(route, new() { Pattern = $"^(?:{string.Join('|', patterns.Select(pattern => pattern.TrimStart('^')))})" });

    /// <summary>Null without origins: Traefik then admits none. A list that is missing allows what needs no preflight.</summary>
    private static CorsConfig? Cors(TraefikSection middleware)
    {
        string[] origins = [.. List("alloworiginlist"), .. List("alloworigin")];
        string[] patterns = [.. List("alloworiginlistregex").Select(TraefikPatterns.Pattern)];
        return origins.Length + patterns.Length == 0 ? null : new()
        {
            Origins = [.. origins.Select(origin => origin.TrimEnd('/'))],
            OriginPatterns = patterns,
            Methods = List("allowmethods") is [_, ..] methods ? methods : ["GET", "HEAD", "POST"],
            Headers = List("allowheaders") is [_, ..] headers ? headers : ["Accept"],
            Expose = List("exposeheaders"),

            // Browsers refuse credentials for the origin *.
            Credentials = middleware.Find("headers.accesscontrolallowcredentials")?.Flag == true && !origins.Contains("*"),
            MaxAge = int.TryParse(List("maxage").FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                && seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
        };

        string[] List(string option) => middleware.Find($"headers.accesscontrol{option}")?.Items ?? [];
    }

    private HttpRoute ForwardAuth(HttpRoute route, string option, TraefikLabel label, TraefikSection middleware)
    {
        switch (option)
        {
            case "address" when route.ForwardAuth is not null:
                block(label, "the router has two middlewares of this kind, and a route can have one");
                return route;
            case "address" when Uri.TryCreate(label.Value, UriKind.Absolute, out var url)
                && url is { Scheme: "http" or "https", UserInfo: "" }:
                return route with
                {
                    ForwardAuth = new()
                    {
                        Service = url.Host, Port = url.Port, Path = url.PathAndQuery == "/" ? null : url.PathAndQuery,
                        Protocol = url.Scheme == "https" ? BackendProtocol.Https : default,
                        Headers =
                        [
                            .. middleware.Find("forwardauth.authresponseheaders")?.Items ?? [],
                            .. Prefix(middleware.Find("forwardauth.authresponseheadersregex")) is { } prefix ? [prefix]
                            : Array.Empty<string>(),
                        ],
                        Cookies = middleware.Find("forwardauth.addauthcookiestoresponse")?.Items ?? [],
                    },
                };
            case "address":
                block(label, "the address must be a URL with a service's name and without a user, such as http://auth:9091/verify");
                return route;
            case "authresponseheadersregex" when Prefix(label) is null:
                block(label, "the pattern must be the beginning of a name, such as ^X-Auth-; or list the names in authResponseHeaders");
                return route;
            case "authrequestheaders":
                problems.Ignore(label, "the service gets all headers of the request");
                return route;
            case "forwardbody" or "preserverequestmethod" when label.Flag != false:
                block(label, "the proxy asks with GET and without the body, and names the method in X-Forwarded-Method");
                return route;
            case "authresponseheaders" or "authresponseheadersregex" or "addauthcookiestoresponse" or "trustforwardheader" or "forwardbody":
            case "preserverequestmethod" or "preservelocationheader" or "maxbodysize" or "maxresponsebodysize" or "headerfield":
            case "tls.insecureskipverify" or "tls.ca":
                return route;
            default:
                block(label, "orch has no such option, and the route may need it as a protection");
                return route;
        }
    }

    /// <summary>From <c>^X-Auth-.*</c> to <c>X-Auth-*</c>; null for another form.</summary>
    private static string? Prefix(TraefikLabel? pattern) =>
        pattern?.Value.TrimEnd('$').Replace(".*", "", StringComparison.Ordinal) is ['^', .. { Length: > 0 } name]
        && !pattern.Value.EndsWith($"{name}$", StringComparison.Ordinal) && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? name + "*"
            : null;
}
