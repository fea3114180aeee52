using System.Buffers;
using Orchestrator.Shared.Model.Rules;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Shared.Model.Routes.Traefik;

/// <summary>A set of requests: those for a host and a path, from certain clients.</summary>
internal sealed record RuleCondition
{
    public string Host { get; init; } = HostNames.Any;

    public string? Path { get; init; }

    public PathMatch Match { get; init; } = PathMatch.Prefix;

    /// <summary>Empty: all clients.</summary>
    public IReadOnlyList<string> Clients { get; init; } = [];

    /// <summary>If set, only some of these requests match, and this is the reason why a route cannot say which.</summary>
    public string? Unknown { get; init; }

    /// <summary>Null if no request meets both.</summary>
    internal RuleCondition? And(RuleCondition other)
    {
        var host = CoversHost(other.Host) ? other.Host : other.CoversHost(Host) ? Host : null;
        var path = CoversPath(other) ? other : other.CoversPath(this) ? this : null;
        return host is null || path is null ? null : path with
        {
            Host = host,
            Clients = Clients.Count > 0 ? Clients : other.Clients,
            Unknown = Unknown ?? other.Unknown ?? (Clients.Count > 0 && other.Clients.Count > 0 ? "a route has one list of clients" : null),
        };
    }

    internal bool CoversHost(string host) => Host == HostNames.Any || Host == host
        || (HostNames.IsWildcard(Host) && host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot && host[dot..] == Host[1..]);

    internal bool CoversPath(RuleCondition other) => Path is null || (Match == PathMatch.Exact
        ? other.Match == PathMatch.Exact && other.Path == Path
        : other.Path?.StartsWith(Path, StringComparison.Ordinal) == true);
}

/// <summary>The meaning of the matchers in a rule, in the syntax of Traefik 2 and of Traefik 3.</summary>
internal static class TraefikMatchers
{
    private static readonly SearchValues<char> PatternCharacters = SearchValues.Create(@"\.+*?()|[]{}^$");

    internal static RuleCondition Read(string matcher, string value) => matcher.ToLowerInvariant() switch
    {
        "host" or "hostheader" =>
            HostNames.Normalize(value, out var problem) is { } host ? new() { Host = host } : new() { Unknown = problem },
        "hostregexp" => HostPattern(value) is { } host
            ? new() { Host = host }
            : new() { Unknown = $"the pattern '{value}' is neither one host name nor all names of a domain" },
        "path" => Path(value, PathMatch.Exact),
        "pathprefix" => Path(value, PathMatch.Prefix),
        "pathregexp" => PathPattern(value),
        "clientip" => new() { Clients = [value] },
        _ => new() { Unknown = $"a route cannot match by {matcher}" },
    };

    private static RuleCondition Path(string path, PathMatch match)
    {
        if (path.IndexOf('{', StringComparison.Ordinal) is >= 0 and var brace)
            return Path(path[..brace], PathMatch.Prefix) with { Unknown = $"a route cannot match the pattern '{path}'" };
        return RouteValidation.FindPathMistake(path) is { } mistake
            ? new() { Unknown = mistake }
            : new() { Path = RouteOptions.NormalizePath(path, match), Match = match };
    }

    /// <summary>Every path that a pattern with an anchor matches begins with the text before its first special character.</summary>
    private static RuleCondition PathPattern(string pattern)
    {
        var unknown = $"a route cannot match the pattern '{pattern}'";
        if (!pattern.StartsWith("^/", StringComparison.Ordinal) || HasOuterAlternative(pattern))
            return new() { Unknown = unknown };
        var end = pattern.AsSpan(1).IndexOfAny(PatternCharacters) is >= 0 and var special ? special + 1 : pattern.Length;
        return pattern[end..] switch
        {
            "" or ".*" or ".*$" => Path(pattern[1..end], PathMatch.Prefix),
            "$" => Path(pattern[1..end], PathMatch.Exact),
            ['*' or '?' or '{', ..] => Path(pattern[1..(end - 1)], PathMatch.Prefix) with { Unknown = unknown },
            _ => Path(pattern[1..end], PathMatch.Prefix) with { Unknown = unknown },
        };
    }

    /// <summary>Errs towards true: an escape or a class may hide a parenthesis.</summary>
    private static bool HasOuterAlternative(string pattern)
    {
        var depth = 0;
        foreach (var c in pattern)
        {
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && (depth <= 0 || pattern.AsSpan().ContainsAny('\\', '[')))
                return true;
        }

        return false;
    }

    /// <summary>Reads <c>{name:[a-z]+}.shop.example</c> (version 2) and <c>^[a-z]+\.shop\.example$</c> (3) as a wildcard.</summary>
    private static string? HostPattern(string pattern)
    {
        var text = pattern.TrimStart('^').TrimEnd('$').Replace(@"\.", ".", StringComparison.Ordinal);
        if (text is ['{', ..] && text.IndexOf('}', StringComparison.Ordinal) is > 0 and var close)
            text = (text[1..close].Split(':', 2) is [_, var inner] ? inner : "[^.]+") + text[(close + 1)..];
        var first = text is ['[', ..] ? text.IndexOf(']', StringComparison.Ordinal) + 1 : text is ['.', ..] ? 1 : 0;
        var isRepeated = first > 0 && first < text.Length && text[first] is '+' or '*';
        return !isRepeated ? (text.Contains('*', StringComparison.Ordinal) ? null : HostNames.Normalize(text))
            : first + 1 == text.Length ? (first == 1 ? HostNames.Any : null)
            : HostNames.Normalize("*" + text[(first + 1)..]);
    }
}
