using System.Buffers;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The meaning of the matchers in a rule, in the syntax of Traefik 2 and of Traefik 3.</summary>
/// <param name="isExtended">See <see cref="TraefikSetup.IsExtended"/>.</param>
internal sealed class TraefikMatchers(bool isExtended)
{
    private static readonly SearchValues<char> PatternCharacters = SearchValues.Create(@"\.+*?()|[]{}^$");

    internal bool IsExtended => isExtended;

    /// <summary>The rule is that of a TCP router, which has other matchers.</summary>
    internal bool IsTcp { get; init; }

    /// <summary>The alternatives that a matcher with its arguments stands for.</summary>
    internal List<RuleCondition> Read(string matcher, List<string> values) => (isExtended ? matcher.ToLowerInvariant() : "", values) switch
    {
        ("method", _) => [Filter(new() { Subject = ConditionSubject.Method, Values = [.. values.Select(v => v.ToUpperInvariant())] })],
        ("header" or "headers", [var name, var value]) =>
            [Filter(new() { Subject = ConditionSubject.Header, Name = name, Values = [value] })],
        ("headerregexp" or "headersregexp", [var name, var pattern]) => [Pattern(ConditionSubject.Header, name, pattern)],
        ("queryregexp", [var name, var pattern]) => [Pattern(ConditionSubject.Query, name, pattern)],
        ("query", [var pair]) when !pair.Contains('{', StringComparison.Ordinal) => [Query([.. pair.Split('=', 2)])],
        ("query", [var name, _]) when !name.Contains('=', StringComparison.Ordinal) => [Query(values)],
        _ => values.ConvertAll(value => Read(matcher, value)),
    };

    /// <summary>A filter that is invalid is not understood.</summary>
    private static RuleCondition Filter(RouteCondition filter) =>
        RouteValidation.Check(new() { Host = "localhost", Conditions = [filter] }) is [var problem, ..]
            ? new() { Unknown = problem.Message }
            : new() { Filters = [filter] };

    private static RuleCondition Pattern(ConditionSubject subject, string? name, string pattern) =>
        Filter(new() { Subject = subject, Name = name, Pattern = TraefikPatterns.Pattern(pattern) });

    private static RuleCondition Query(List<string> parts) =>
        Filter(new() { Subject = ConditionSubject.Query, Name = parts[0], Values = parts[1..] });

    /// <summary>The requests below a prefix whose path matches.</summary>
    /// <param name="written">The pattern as the label has it.</param>
    private RuleCondition Below(string prefix, string pattern, string written)
    {
        var path = prefix.Length == 0 ? new() : Path(prefix, PathMatch.Prefix);
        return isExtended
            ? path.And(Filter(new() { Subject = ConditionSubject.Path, Pattern = pattern }))!
            : path with { Unknown = $"a route cannot match the pattern '{written}'" };
    }

    private RuleCondition Read(string matcher, string value) => (IsTcp, matcher.ToLowerInvariant()) switch
    {
        (false, "host" or "hostheader") or (true, "hostsni") =>
            HostNames.Normalize(value, out var problem) is { } host ? new() { Host = host } : new() { Unknown = problem },
        (false, "hostregexp") or (true, "hostsniregexp") => HostPattern(value) is { } host
            ? new() { Host = host }
            : new() { Unknown = $"the pattern '{value}' is neither one host name nor all names of a domain" },
        (false, "path") => Path(value, PathMatch.Exact),
        (false, "pathprefix") => Path(value, PathMatch.Prefix),
        (false, "pathregexp") => PathPattern(value),
        (_, "clientip") => new() { Clients = [value] },
        _ => new() { Unknown = $"a route cannot match by {matcher}" },
    };

    private RuleCondition Path(string path, PathMatch match)
    {
        if (path.IndexOf('{', StringComparison.Ordinal) is >= 0 and var brace)
            return Below(path[..brace], TraefikPatterns.FromTemplate(path) + (match == PathMatch.Exact ? "$" : ""), path);
        return RouteValidation.FindPathMistake(path) is { } mistake
            ? new() { Unknown = mistake }
            : new() { Path = RouteOptions.NormalizePath(path, match), Match = match };
    }

    /// <summary>Every path that a pattern with an anchor matches begins with the text before its first special character.</summary>
    private RuleCondition PathPattern(string pattern)
    {
        var translated = TraefikPatterns.Pattern(pattern);
        if (!pattern.StartsWith("^/", StringComparison.Ordinal) || HasOuterAlternative(pattern))
            return Below("", translated, pattern);
        var end = pattern.AsSpan(1).IndexOfAny(PatternCharacters) is >= 0 and var special ? special + 1 : pattern.Length;
        return pattern[end..] switch
        {
            "" or ".*" or ".*$" => Path(pattern[1..end], PathMatch.Prefix),
            "$" => Path(pattern[1..end], PathMatch.Exact),
            ['*' or '?' or '{', ..] => Below(pattern[1..(end - 1)], translated, pattern),
            _ => Below(pattern[1..end], translated, pattern),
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
