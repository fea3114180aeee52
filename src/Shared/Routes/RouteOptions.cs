using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes;

/// <summary>Makes a route of the texts of its <see cref="RouteKeys"/>, which stack files, labels and flags share.</summary>
public static class RouteOptions
{
    /// <summary>The keys that stand directly below a route.</summary>
    public static IReadOnlyList<string> Keys { get; } =
        [.. RouteKeys.Table.Keys.Where(key => key is { Parent: "", IsReadOnly: false }).Select(key => key.Name)];

    /// <summary>The options that the short form <c>[http://|https://]HOST[/PATH]</c> stands for.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Expand(string text)
    {
        var isPlain = text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);
        var rest = isPlain ? text[7..] : text.StartsWith("https://", StringComparison.OrdinalIgnoreCase) ? text[8..] : text;
        var slash = rest.Contains("://", StringComparison.Ordinal) ? -1 : rest.IndexOf('/', StringComparison.Ordinal);
        List<KeyValuePair<string, string>> options = [new("host", slash < 0 ? rest : rest[..slash])];
        if (slash >= 0)
            options.Add(new("path", rest[slash..]));
        if (isPlain)
            options.Add(new("tls", "false"));
        return options;
    }

    /// <summary>Makes a route of its options, and checks it. An option with a problem is left out.</summary>
    /// <param name="options">A dot joins nested keys, as in <c>basic_auth.realm</c>. A repeated key of a list adds to the list.</param>
    /// <param name="problems">Receives the problems, each with the key of its option as its place.</param>
    public static HttpRoute Parse(IEnumerable<KeyValuePair<string, string>> options, ICollection<Problem> problems)
    {
        var (route, failed) = (new HttpRoute(), new HashSet<string>(StringComparer.Ordinal));

        // A path depends on its match, and a stripped prefix on the path.
        foreach (var (key, value) in options.OrderBy(option => option.Key switch { "match" => 0, "path" => 1, _ => 2 }))
        {
            if (RouteKeys.Table.Set(route, key, value) is { } next)
            {
                route = next;
                continue;
            }

            problems.Add(new(key, ControlCharacters.Escape(RouteKeys.Table.Find(key)?.Syntax.Describe($"'{key}'", value) ?? Unknown(key))));
            failed.Add(key.Split('.')[0]);
        }

        foreach (var problem in RouteValidation.Check(route).Where(problem => !failed.Contains(problem.Where.Split('.')[0])))
            problems.Add(problem);
        return route;
    }

    /// <summary>The items of a list, which commas or spaces separate.</summary>
    public static string[] Split(string text) => text.Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private static string Unknown(string key) =>
        key == "redirect_regex" ? $"'{key}' needs the options {key}.pattern and {key}.to"
        : Keys.Contains(key) ? $"'{key}' needs the name of a header, as in {key}.X-Name"
        : Spelling.Nearest(key, RouteKeys.Table.Keys.Where(known => !known.IsReadOnly).Select(known => known.Name)) is { } near
            ? $"a route has no option '{key}': did you mean '{near}'?"
            : $"a route has no option '{key}': use {string.Join(", ", Keys)}";

    /// <summary>One spelling for the paths that match the same requests, so that two claims of them compare as equal.</summary>
    internal static string? NormalizePath(string path, PathMatch match) => (match, path) switch
    {
        (not PathMatch.Exact, "/") => null,
        (PathMatch.Segments, ['/', .., not '/', '/']) => path[..^1],
        _ => path,
    };
}
