using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Translates Go's regular expressions, and the path templates of Traefik 2, into <see cref="RoutePatterns"/>.</summary>
internal static class TraefikPatterns
{
    /// <summary>Go numbers named groups with the others, and .NET after them. So the groups lose their names.</summary>
    internal static RewriteRule Rule(string pattern, string replacement)
    {
        var (text, groups) = (new StringBuilder(), new List<string?> { null });
        var isInClass = false;
        for (var at = 0; at < pattern.Length; at++)
        {
            var rest = pattern.AsSpan(at);
            if (rest is ['\\', var escaped, ..])
            {
                text.Append(escaped == '_' ? "" : "\\").Append(pattern[++at]);
                continue;
            }

            text.Append(rest[0]);
            isInClass = rest[0] == '[' || (isInClass && rest[0] != ']');
            if (isInClass || rest[0] != '(')
                continue;
            if (rest is ['(', '?', 'P', '<', ..] or ['(', '?', '<', not ('=' or '!'), ..] && rest.IndexOf('>') is > 0 and var close)
            {
                groups.Add(rest[(rest.IndexOf('<') + 1)..close].ToString());
                at += close;
            }
            else if (rest is not [_, '?', ..])
            {
                groups.Add(null);
            }
        }

        return new() { Pattern = text.ToString(), To = Replacement(replacement, groups) };
    }

    internal static string Pattern(string pattern) => Rule(pattern, "").Pattern!;

    /// <summary>A replacement that is this text.</summary>
    internal static string Literal(string text) => text.Replace("$", "$$", StringComparison.Ordinal);

    /// <summary>From <c>/users/{id:[0-9]+}</c> to <c>^/users/(?:[0-9]+)</c>.</summary>
    internal static string FromTemplate(string path)
    {
        var (text, depth, start) = (new StringBuilder("^"), 0, 0);
        for (var at = 0; at < path.Length; at++)
        {
            if (path[at] == '{' && depth++ == 0)
            {
                text.Append(Regex.Escape(path[start..at]));
                start = at + 1;
            }
            else if (path[at] == '}' && depth > 0 && --depth == 0)
            {
                text.Append("(?:").Append(path[start..at].Split(':', 2) is [_, var inner] ? Pattern(inner) : "[^/]+").Append(')');
                start = at + 1;
            }
        }

        return text.Append(Regex.Escape(path[start..])).ToString();
    }

    /// <summary>In Go, a reference takes the longest name, and a group that does not exist is empty.</summary>
    private static string Replacement(string replacement, List<string?> groups)
    {
        var text = new StringBuilder();
        for (var at = 0; at < replacement.Length; at++)
        {
            var rest = replacement[at..];
            var name = rest[0] != '$' ? "" : string.Concat(rest.Skip(rest is [_, '{', ..] ? 2 : 1).TakeWhile(IsWordCharacter));
            if (name.Length == 0)
            {
                text.Append(Literal(rest[..1]));
                at += rest is ['$', '$', ..] ? 1 : 0;
                continue;
            }

            var number = int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var given) ? given : groups.IndexOf(name);
            if (number >= 0 && number < groups.Count)
                text.Append(CultureInfo.InvariantCulture, $"${{{number}}}");
            at += name.Length + (rest[1] == '{' ? 2 : 0);
        }

        return text.ToString();

        static bool IsWordCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';
    }
}
