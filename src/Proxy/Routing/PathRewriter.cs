using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Routing;

/// <summary>Makes the path that a route's tasks get, and finds the redirects of its patterns.</summary>
internal sealed class PathRewriter(HttpRoute route, Func<string, Regex> compile)
{
    /// <summary>A replacement may repeat its match, and further rules repeat that.</summary>
    private const int MaxLength = 64 << 10;

    private readonly string[] prefixes = [.. route.StripPrefixes.Select(RequestTarget.Normalize).OfType<string>()];
    private readonly Regex?[] rewrites = [.. route.Rewrites.Select(rule => rule.Pattern is { } text ? compile(text) : null)];
    private readonly string[] targets = [.. route.Rewrites.Select(rule => RewrittenQuery.MarkSeparators(rule.To))];
    private readonly Regex[] redirects = [.. route.RedirectRules.Select(rule => compile(rule.Pattern ?? ""))];

    /// <summary>Null if the result has a dot segment, and so could lead anywhere.</summary>
    /// <param name="own">The route's own path, in normal form.</param>
    /// <param name="stripped">The prefix that was removed, if any.</param>
    /// <param name="query">The request's query with its question mark. As in nginx, a rule's own query comes before it.</param>
    internal string? Rewrite(string path, string own, out string? stripped, ref string query)
    {
        stripped = null;
        for (var i = 0; i < prefixes.Length && stripped is null; i++)
            stripped = path.StartsWith(prefixes[i], StringComparison.Ordinal) ? prefixes[i] : null;
        var result = stripped is null ? path : RequestTarget.Strip(path, stripped);
        for (var i = 0; i < rewrites.Length && result is not null; i++)
        {
            var (to, rest) = (targets[i], result[Math.Min(own.Length, result.Length)..]);
            result = rewrites[i] is { } pattern ? Replace(pattern, result, to)
                : own is "" or [.., '/'] || rest is ['/', ..] ? $"{to.TrimEnd('/')}/{rest.TrimStart('/')}"
                : to + rest;

            // A path in normal form has no question mark, so this one is the rule's.
            if (result?.Split('?', 2) is [var before, var added])
                (result, query) = (before, Join(added, query));
            result = result is null ? null : RequestTarget.NormalizeRewritten(result is ['/', ..] ? result : "/" + result);
        }

        return result;
    }

    /// <summary>The new URL; null if no rule changes this one.</summary>
    internal string? FindRedirect(string url, out bool isPermanent)
    {
        isPermanent = false;
        for (var i = 0; i < redirects.Length; i++)
        {
            if (Replace(redirects[i], url, route.RedirectRules[i].To) is not { } location || location == url)
                continue;
            isPermanent = route.RedirectRules[i].IsPermanent;

            // A browser would take a path that begins with two slashes for another host.
            return location is ['/', '/' or '\\', ..] ? "/" + location.TrimStart('/', '\\') : location;
        }

        return null;
    }

    private static string Join(string added, string query) =>
        $"?{RewrittenQuery.Escape(added)}{(query.Length > 1 ? $"&{query[1..]}" : "")}";

    /// <summary>As in Go, an empty match right after another match is not replaced. Null if the result is too long.</summary>
    private static string? Replace(Regex pattern, string text, string replacement)
    {
        var (end, length) = (-1, 0L);
        var result = pattern.Replace(text, match =>
        {
            var part = length > MaxLength || (match.Length == 0 && match.Index == end) ? "" : match.Result(replacement);
            (end, length) = (match.Index + match.Length, length + part.Length);
            return part;
        });
        return length > MaxLength ? null : result;
    }
}
