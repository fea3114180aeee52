using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Routes;

/// <summary>Checks one route. The place of a problem is the key of its option (<see cref="RouteOptions"/>).</summary>
public static partial class RouteValidation
{
    public const int MaxRoutes = 1_000;
    public const int MaxHeaders = 64;
    public const int MaxListItems = 1_000;
    public const int MaxTextLength = 8_192;
    public const int MaxTotalLength = 1 << 20;

    internal static readonly string TooLong = $"the routes of a service have at most {MaxTotalLength} characters in all their options";

    internal static readonly string TooManyPatterns =
        $"the routes of a service have at most {RoutePatterns.MaxPatterns} different patterns";

    internal static readonly string TooManyHeaders = $"a route sets at most {MaxHeaders} headers in each direction";

    private static readonly TimeSpan MaxRatePeriod = TimeSpan.FromDays(1);

    private static readonly string[] TcpKeys = ["host", "port", "protocol", "published", "tls", "certificate", "key", "challenge", "allow"];

    // These headers frame a message or belong to one connection: with a wrong value, two requests could be read as one.
    private static readonly string[] ConnectionHeaders =
        ["Connection", "Content-Length", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade"];

    public static IReadOnlyList<Problem> Check(HttpRoute route)
    {
        var found = new ProblemCollector();
        if (route.Conditions.Contains(null) || route.Rewrites.Concat(route.RedirectRules).Contains(null))
            return [new("host", "a route's conditions and rules cannot be null")];
        Host(found, route);
        if (route.IsTcp())
            Tcp(found, route);
        else
            Http(found, route);
        return [.. found.Problems.Select(problem => problem with { Message = ControlCharacters.Escape(problem.Message) })];
    }

    private static void Tcp(ProblemCollector found, HttpRoute route)
    {
        found.When(route.Port is null, "port", "a TCP route needs 'port', the port on which its tasks listen");
        Port(found, "port", route.Port);
        Port(found, "published", route.Published);
        found.When(
            route.Schemes != RouteSchemes.Https, "tls",
            "a TCP route always has TLS, whose server name chooses the service: for plain TCP, publish the port under 'ports'");
        Certificate(found, route with { Schemes = RouteSchemes.Https });
        Challenge(found, route with { Schemes = RouteSchemes.Https });
        Addresses(found, "allow", route.Allow);
        foreach (var key in RouteText.Options(route).Select(option => option.Key.Split('.')[0]).Except(TcpKeys, StringComparer.Ordinal))
            found.Add(key, $"'{key}' applies only to HTTP, and the route has the protocol tcp: remove it");
    }

    private static void Port(ProblemCollector found, string where, int? port) =>
        found.When(port is < 1 or > 65535, where, $"port {port} is outside 1-65535");

    private static void Http(ProblemCollector found, HttpRoute route)
    {
        if (route.Path is { } path)
        {
            Path(found, "path", path);
            found.When(
                RouteOptions.NormalizePath(path, route.Match) != path, "path",
                path == "/" ? "leave out the path '/': a route without a path takes all"
                    : $"write the path '{path}' without its final slash");
        }

        found.When(route is { Path: null, Match: PathMatch.Exact }, "match", "an exact match needs a path");
        Port(found, "port", route.Port);
        found.When(
            route.Published is not null, "published",
            "only a route with the protocol tcp has 'published': HTTP routes use the proxy's own ports");
        Certificate(found, route);
        Redirect(found, route);
        foreach (var prefix in Limited(found, "strip_prefix", route.StripPrefixes))
            Path(found, "strip_prefix", prefix);
        Headers(found, "request_headers", route.RequestHeaders);
        Headers(found, "response_headers", route.ResponseHeaders);
        BasicAuth(found, route.BasicAuth);
        Addresses(found, "allow", route.Allow);
        found.When(route.MaxBody < 1, "max_body", "the largest body must be at least 1 byte: leave it out for no limit");
        if (route.RateLimit is { } rate)
        {
            found.When(
                rate.Requests < 1 || rate.Period < TimeSpan.FromMilliseconds(1) || rate.Period > MaxRatePeriod, "rate_limit",
                "a rate limit needs at least 1 request in a period between 1ms and 24h, as in 100/s");
            found.When(rate.Burst < 1, "rate_limit.burst", "a burst must be at least 1 request");
        }

        found.When(
            route.StickyCookie is { } cookie && !IsToken(cookie), "sticky",
            $"'{route.StickyCookie}' is not the name of a cookie: use letters, digits, '-' and '_'");
        Middleware(found, route);
    }

    internal static void Addresses(ProblemCollector found, string where, IReadOnlyList<string> addresses)
    {
        foreach (var text in Limited(found, where, addresses))
        {
            found.When(
                text.Contains('%', StringComparison.Ordinal)
                    || !AddressText.TryReadRange(text, out _),
                where, $"'{text}' is not an IP address or a range such as 10.0.0.0/8");
        }
    }

    private static void Host(ProblemCollector found, HttpRoute route)
    {
        if (HostNames.Normalize(route.Host, out var problem) is not { } normal)
        {
            found.Add("host", route.Host.Length == 0 ? "a route needs a host, such as shop.example" : problem);
            return;
        }

        found.When(normal != route.Host, "host", $"write the host '{route.Host}' as '{normal}'");
        if (route.Schemes == RouteSchemes.Http)
            return;
        found.When(!HostNames.AllowsTls(normal), "host", route.IsTcp()
            ? $"a TCP route needs a host name, and '{normal}' is not one: name the host, or publish the port under 'ports'"
            : $"HTTPS needs a host name, and '{normal}' is not one: set tls to false");
        found.When(
            route.Certificate is null && normal.Contains('_', StringComparison.Ordinal) && !HostNames.IsPrivate(normal), "host",
            $"no public authority signs a name with '_', such as '{normal}': use '-'");
    }

    private static void Path(ProblemCollector found, string where, string path)
    {
        if (FindPathMistake(path) is { } mistake)
            found.Add(where, mistake);
    }

    internal static string? FindPathMistake(string path)
    {
        var mistake = path switch
        {
            not ['/', ..] => "it must begin with a slash",
            { Length: > MaxTextLength } => $"it is longer than {MaxTextLength} characters",
            _ when path.Contains('*', StringComparison.Ordinal) => "it takes no wildcard, and matches everything below it anyway",
            _ when path.Any(c => c is '?' or '#' or '%' or '\\' or ' ' || ControlCharacters.Includes(c)) =>
                "it cannot have '?', '#', '%', '\\', spaces or control characters",
            _ when path.Contains("//", StringComparison.Ordinal) || path.Split('/').Any(segment => segment is "." or "..") =>
                "it cannot have an empty segment, '.' or '..'",
            _ => null,
        };
        return mistake is null ? null : $"'{path}' is not a path for a route: {mistake}";
    }

    private static void Certificate(ProblemCollector found, HttpRoute route)
    {
        Secret(found, "certificate", route.Certificate);
        Secret(found, "key", route.Key);
        found.When(route is { Key: not null, Certificate: null }, "key", "a key needs its certificate");
        found.When(
            route is { Certificate: not null, Schemes: RouteSchemes.Http }, "certificate", "a route without TLS uses no certificate");
    }

    // The value is not repeated: it may be a key or a password that was written in place of its secret's name.
    private static void Secret(ProblemCollector found, string where, string? name) => found.When(
        name is not null && (name.Length == 0 || !PayloadValidation.IsName(name)),
        where, $"'{where}' takes the name of a secret, not a file or its content");

    private static void Redirect(ProblemCollector found, HttpRoute route)
    {
        if (route.Redirect is not { } target)
            return;
        var isHost = HostNames.IsValid(target) && target[0] != '*';
        var isPath = target is "/" or ['/', not ('/' or '\\'), ..]; // browsers read the others as a host
        Uri? url = null;
        found.When(
            !isHost && !(target.Length <= MaxTextLength && target.All(c => c is > ' ' and <= '~')
                && (isPath || (Uri.TryCreate(target, UriKind.Absolute, out url) && url is { Scheme: "http" or "https", UserInfo: "" }))),
            "redirect", $"'{target}' is not a host name, a path or a URL in ASCII, such as https://shop.example/sale");
        found.When(
            isPath && Matches(route, target.Split('?', '#')[0]), "redirect",
            $"the route would redirect {target} to itself: give it another path, or an exact match");
        found.When(
            target == route.Host || (url is { IsDefaultPort: true } && url.Host == route.Host && route.Path is null
                && (route.Schemes != RouteSchemes.Http || url.Scheme == "http")),
            "redirect", $"the route would redirect {route.Host} to itself");
        string[] forwarding =
            ["port", "protocol", "strip_prefix", "request_headers", "max_body", "sticky", "timeout", "compress", "raw_path", "rewrite"];
        foreach (var key in forwarding.Intersect(RouteText.Options(route).Select(o => o.Key.Split('.')[0]), StringComparer.Ordinal))
            found.Add(key, $"a route that redirects forwards nothing, so '{key}' has no effect: remove it");
    }

    private static bool Matches(HttpRoute route, string path) => route.Path is not { } own || own == path
        || (route.Match != PathMatch.Exact && path.StartsWith(route.Match == PathMatch.Prefix ? own : own + "/", StringComparison.Ordinal));

    private static void Headers(ProblemCollector found, string key, IReadOnlyDictionary<string, string> headers)
    {
        found.When(headers.Count > MaxHeaders, key, TooManyHeaders);
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in headers.OrderBy(header => header.Key, StringComparer.Ordinal).Take(MaxHeaders))
        {
            var where = $"{key}.{name}";
            found.When(!IsToken(name), where, $"'{name}' is not the name of a header: use letters, digits and '-'");
            found.When(!seen.Add(name), where, $"header {name} is set twice");
            found.When(IsConnectionHeader(name), where, $"header {name} belongs to the connection, so only the proxy sets it");
            found.When(
                value is null || !IsHeaderText(value), where,
                $"the value of header {name} must be one line of at most {MaxTextLength} printable ASCII characters");
        }
    }

    private static void BasicAuth(ProblemCollector found, BasicAuthConfig? auth)
    {
        if (auth is null)
            return;
        Secret(found, "basic_auth", auth.Secret);
        found.When(auth is { Secret: null, Users.Count: 0 }, "basic_auth", "basic authentication needs a secret with htpasswd lines");
        found.When(
            Limited(found, "basic_auth", auth.Users).Any(line => !IsUser(line)), "basic_auth",
            "a user must be NAME:HASH with a hash of bcrypt, apr1 or SHA-1, as \"htpasswd -nB NAME\" prints it");
        found.When(
            auth.Realm is { } realm && (!IsHeaderText(realm) || realm.AsSpan().ContainsAny('"', '\\')), "basic_auth.realm",
            "a realm must be one line of printable ASCII characters without quotes and backslashes");
    }

    internal static bool IsConnectionHeader(string name) => ConnectionHeaders.Contains(name, StringComparer.OrdinalIgnoreCase);

    private static bool IsUser(string line) =>
        line.Length <= MaxTextLength && !line.Any(ControlCharacters.Includes) && line.Split(':') is [not "", var hash]
        && hash is ['$', '2', _, '$', _, ..] or ['$', 'a', 'p', 'r', '1', '$', _, ..] or ['{', 'S', 'H', 'A', '}', _, ..];

    private static bool IsToken(string text) => text.Length <= 256 && HttpSyntax.IsToken(text);

    private static bool IsHeaderText(string text) => text.Length <= MaxTextLength && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>The items that are worth checking. JSON's null counts as an empty text.</summary>
    private static IEnumerable<string> Limited(ProblemCollector found, string where, IReadOnlyList<string> items)
    {
        found.When(items.Count > MaxListItems, where, $"a list has at most {MaxListItems} items, not {items.Count}");
        return items.Take(MaxListItems).Select(item => item ?? "");
    }
}
