using System.Text;

namespace Orchestrator.Proxy.Routing;

/// <summary>
/// Keeps a request's path from adding parameters to the query of a rewrite. Captures land in that query, and so does the part of the path
/// after the match. The rule's own separators pass through the replacement as marks, which no path in normal form can have.
/// </summary>
internal static class RewrittenQuery
{
    /// <summary>A path has these unescaped, and they have a meaning in a query. nginx escapes them too.</summary>
    private const string Separators = "&+;";

    /// <summary>One character of private use for each separator.</summary>
    private const string Marks = "\uE000\uE001\uE002";

    internal static string MarkSeparators(string replacement)
    {
        var text = replacement.ToCharArray();
        for (var at = Array.IndexOf(text, '?'); at >= 0 && at < text.Length; at++)
        {
            if (text.AsSpan(at) is ['$', '$' or '&' or '+', ..])
                at++; // a substitution
            else if (Separators.IndexOf(text[at], StringComparison.Ordinal) is >= 0 and var index)
                text[at] = Marks[index];
        }

        return new(text);
    }

    /// <summary>A percent sign stays, because the path has it only in escapes.</summary>
    /// <param name="query">Made by a replacement from <see cref="MarkSeparators"/>.</param>
    internal static string Escape(string query)
    {
        var text = new StringBuilder(query).Replace("#", "%23");
        for (var i = 0; i < Separators.Length; i++)
            text.Replace(Separators[i..(i + 1)], Uri.HexEscape(Separators[i])).Replace(Marks[i], Separators[i]);
        return text.ToString();
    }
}
