using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes;

/// <summary>The regular expressions of routes. The proxy matches them in linear time, so they have what RE2 has.</summary>
public static class RoutePatterns
{
    public const int MaxLength = 1_024;

    /// <summary>The different patterns of one service. Each takes memory in every proxy.</summary>
    public const int MaxPatterns = 64;

    private static readonly string[] Lookarounds = ["(?=", "(?!", "(?<=", "(?<!", "(?>", "(?("];

    /// <exception cref="ArgumentException">The pattern is invalid.</exception>
    /// <exception cref="NotSupportedException">It needs backtracking, or its automaton is too large.</exception>
    public static Regex Compile(string pattern) => new(pattern, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    public static IEnumerable<string> List(HttpRoute route) =>
        route.Conditions.Select(condition => condition.Pattern).Concat(route.Rewrites.Concat(route.RedirectRules).Select(r => r.Pattern))
            .Concat(route.Cors?.OriginPatterns ?? []).OfType<string>();

    /// <summary>Only parses the pattern: a manager neither builds a user's automaton nor runs it.</summary>
    internal static string? FindMistake(string pattern)
    {
        if (pattern.Length > MaxLength)
            return $"a pattern has at most {MaxLength} characters";
        for (var at = 0; at < pattern.Length; at += pattern[at] == '\\' ? 2 : 1)
        {
            var rest = pattern[at..];
            if (rest is ['\\', (>= '1' and <= '9') or 'k' or 'G', ..]
                || Array.Exists(Lookarounds, text => rest.StartsWith(text, StringComparison.Ordinal)))
                return $"the pattern '{pattern}' has a lookaround or a backreference, which the proxy does not match";
            if (rest is ['[', ':', >= 'a' and <= 'z', ..] && rest.Contains(":]", StringComparison.Ordinal))
                return $"the pattern '{pattern}' has a POSIX class: write its characters, as in [a-z0-9]";
        }

        try
        {
            _ = new Regex(pattern, RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));
            return null;
        }
        catch (RegexParseException invalid)
        {
            return $"'{pattern}' is not a regular expression: there is a mistake at character {invalid.Offset}";
        }
    }
}
