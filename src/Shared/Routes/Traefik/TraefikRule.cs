namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Parses the rule of a router into its disjunctive normal form: a request matches the rule if it meets one condition.</summary>
/// <remarks>
/// <code>
/// or    = and { "||" and }
/// and   = unary { "&amp;&amp;" unary }
/// unary = "!" unary | "(" or ")" | NAME "(" STRING { "," STRING } ")"
/// </code>
/// </remarks>
internal sealed class TraefikRule
{
    private const int MaxDepth = 32;
    private const int MaxFilters = 16;

    private readonly string text;
    private readonly TraefikMatchers matchers;
    private int at;

    private TraefikRule(string text, TraefikMatchers matchers) => (this.text, this.matchers) = (text, matchers);

    /// <summary>A rule that cannot be read gives one condition that is not understood.</summary>
    internal static IReadOnlyList<RuleCondition> Parse(string text, bool isExtended) => Parse(text, new TraefikMatchers(isExtended));

    /// <summary>The same for a TCP router.</summary>
    internal static IReadOnlyList<RuleCondition> ParseTcp(string text) =>
        Parse(text, new TraefikMatchers(isExtended: false) { IsTcp = true });

    private static List<RuleCondition> Parse(string text, TraefikMatchers matchers)
    {
        try
        {
            var parser = new TraefikRule(text, matchers);
            var conditions = parser.Or(depth: 0);
            return parser.Peek() is null ? MergeClients(conditions) : throw parser.Expected("'&&' or '||'");
        }
        catch (FormatException e)
        {
            return [new() { Unknown = e.Message }];
        }
    }

    /// <summary>Conditions that differ only in their clients become one route with a longer list.</summary>
    private static List<RuleCondition> MergeClients(List<RuleCondition> conditions) =>
    [
        .. conditions.GroupBy(c => $"{c.Host} {c.Key} {c.Unknown}", StringComparer.Ordinal).Select(same => same.First() with
        {
            Clients = same.Any(c => c.Clients.Count == 0) ? [] : [.. same.SelectMany(c => c.Clients).Distinct()],
        }),
    ];

    private List<RuleCondition> Or(int depth)
    {
        var conditions = And(depth);
        while (Take("||"))
        {
            conditions.AddRange(And(depth));
            Limit(conditions.Count);
        }

        return conditions;
    }

    private List<RuleCondition> And(int depth)
    {
        var conditions = Unary(depth);
        while (Take("&&"))
            conditions = Both(conditions, Unary(depth));
        return conditions;
    }

    private static List<RuleCondition> Both(List<RuleCondition> first, List<RuleCondition> second)
    {
        Limit((long)first.Count * second.Count);
        List<RuleCondition> both = [.. first.SelectMany(left => second.Select(left.And)).OfType<RuleCondition>()];
        return both.Exists(condition => condition.Filters.Count > MaxFilters)
            ? throw new FormatException($"the rule combines more than {MaxFilters} tests of headers, methods, queries and patterns")
            : both;
    }

    private List<RuleCondition> Unary(int depth)
    {
        if (depth > MaxDepth)
            throw new FormatException($"the rule has more than {MaxDepth} levels");
        if (Take("!"))
        {
            var excluded = Unary(depth + 1);
            return matchers.IsExtended
                ? excluded.Select(condition => condition.Negate()).Aggregate((List<RuleCondition>)[new()], Both)
                : [new() { Unknown = "a route cannot exclude requests with '!'" }];
        }

        if (Take("("))
        {
            var inner = Or(depth + 1);
            return Take(")") ? inner : throw Expected("')'");
        }

        var start = at;
        while (at < text.Length && char.IsAsciiLetter(text[at]))
            at++;
        var matcher = at > start ? text[start..at] : throw Expected("a matcher such as Host");
        if (!Take("("))
            throw Expected("'('");
        var values = new List<string>();
        do
        {
            values.Add(Quoted());
            Limit(values.Count);
        }
        while (Take(",") && Peek() != ')');
        return Take(")") ? matchers.Read(matcher, values) : throw Expected("')'");
    }

    /// <summary>A string of Go: raw between backticks, or between double quotes with backslashes.</summary>
    private string Quoted()
    {
        if (Peek() is not ('`' or '"'))
            throw Expected("a value in backticks");
        var (quote, value) = (text[at++], new System.Text.StringBuilder());
        for (; at < text.Length && text[at] != quote; at++)
        {
            if (quote == '"' && text[at] == '\\' && (++at == text.Length || text[at] is not ('\\' or '"')))
                throw Expected("'\\' or '\"' after a backslash");
            value.Append(text[at]);
        }

        return at++ < text.Length ? value.ToString() : throw new FormatException($"the rule lacks a closing {quote}");
    }

    private char? Peek()
    {
        while (at < text.Length && char.IsWhiteSpace(text[at]))
            at++;
        return at < text.Length ? text[at] : null;
    }

    private bool Take(string token)
    {
        var isNext = Peek() is not null && text.AsSpan(at).StartsWith(token, StringComparison.Ordinal);
        at += isNext ? token.Length : 0;
        return isNext;
    }

    private FormatException Expected(string what) => new($"the rule needs {what} at character {at + 1}");

    private static void Limit(long conditions)
    {
        if (conditions > RouteValidation.MaxRoutes)
            throw new FormatException($"the rule stands for more than {RouteValidation.MaxRoutes} routes");
    }
}
