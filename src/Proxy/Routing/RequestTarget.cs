using System.Buffers;
using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Routing;

/// <summary>
/// The path and query of a request. The path that is matched is also the one that is forwarded, so that a task cannot be sent a path
/// which the routes have not seen. Only a route with <see cref="HttpRoute.RawPath"/> forwards another spelling.
/// </summary>
/// <param name="Path">In the normal form of RFC 3986, section 6.2.2, and without empty segments.</param>
/// <param name="LoosePath">The path as the most lenient task would read it (<see cref="Loosen"/>).</param>
/// <param name="Query">Empty, or with its question mark.</param>
internal readonly record struct RequestTarget(string Path, string LoosePath, string Query)
{
    private const string Unreserved = "-._~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private const string Literal = Unreserved + "!\"$&'()*+,/:;<=>@[]^`{|}";

    private static readonly SearchValues<char> UnreservedCharacters = SearchValues.Create(Unreserved);
    private static readonly SearchValues<char> PathCharacters = SearchValues.Create(Literal);
    private static readonly SearchValues<char> QueryCharacters = SearchValues.Create(Literal + "%?\\");

    /// <summary>Null: the target has no path, has an invalid escape, or hides a dot segment.</summary>
    internal static RequestTarget? Parse(string raw)
    {
        var target = raw is ['/', ..] ? raw : WithoutAuthority(raw);
        if (target is null)
            return null;
        var mark = target.IndexOf('?', StringComparison.Ordinal);
        return Normalize(mark < 0 ? target : target[..mark]) is { } path && Loosen(path) is { } loose
            ? new(path, loose, mark < 0 ? "" : EscapeQuery(target[mark..]))
            : null;
    }

    /// <summary>The target as the client has sent it, with only those escapes added that a request line needs.</summary>
    internal static RequestTarget? ParseVerbatim(string raw) =>
        (raw is ['/', ..] ? raw : WithoutAuthority(raw)) is { } target && EscapeQuery(target).Split('?', 2) is [var path, .. var query]
            ? new(path, path, query is [var text] ? $"?{text}" : "")
            : null;

    /// <summary>Whether any reading of the path has one. An invalid escape counts too, because its readings are not known.</summary>
    internal static bool HasDotSegment(string path) =>
        NormalizeEscapes(path) is not { } normal || Decode(normal).Split('/').Any(segment => segment.Split(';')[0] is "." or "..");

    /// <summary>Null: the path has a dot segment, which the client may have formed from parts that the rewrite has joined.</summary>
    internal static string? NormalizeRewritten(string path) => HasDotSegment(path) ? null : Normalize(path);

    /// <summary>Null: the path has an invalid escape.</summary>
    internal static string? Normalize(string path)
    {
        if (path.AsSpan().ContainsAnyExcept(PathCharacters))
        {
            if (NormalizeEscapes(path) is not { } escaped)
                return null;
            path = escaped;
        }

        if (!path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
            return path;
        var (segments, kept) = (path.Split('/'), new List<string>());
        foreach (var segment in segments)
        {
            if (segment is not ("" or "." or ".."))
                kept.Add(segment);
            else if (segment == ".." && kept.Count > 0)
                kept.RemoveAt(kept.Count - 1);
        }

        return $"/{string.Join('/', kept)}{(kept.Count > 0 && segments[^1] is "" or "." or ".." ? "/" : "")}";
    }

    /// <summary>
    /// Reads a normal path as some servers do: without the parameters after a semicolon, with every escape decoded, and with backslashes as
    /// slashes. Null: one of these readings has a dot segment, such as <c>..%2F</c> or <c>..;</c>, and could so lead anywhere.
    /// </summary>
    internal static string? Loosen(string path)
    {
        if (!path.AsSpan().ContainsAny('%', ';'))
            return path;
        if (Decode(path).Split('/').Any(segment => segment.Split(';')[0] is "." or ".."))
            return null;
        var bare = Decode(string.Join('/', path.Split('/').Select(segment => segment.Split(';')[0])));
        return "/" + string.Join('/', bare.Split('/', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>
    /// The rest of the path after a prefix. Null: it begins with a dot segment, as that of <c>/api../x</c> after <c>/api</c>.
    /// </summary>
    internal static string? Strip(string path, string prefix)
    {
        var rest = path[prefix.Length..] is ['/', ..] and var rooted ? rooted : string.Concat("/", path.AsSpan(prefix.Length));
        return Normalize(rest) == rest && Loosen(rest) is not null ? rest : null;
    }

    /// <summary>
    /// The path and query of the absolute form (RFC 9112, section 3.2.2). Kestrel has compared its authority with the host.
    /// </summary>
    private static string? WithoutAuthority(string raw)
    {
        var scheme = raw.IndexOf("://", StringComparison.Ordinal);
        if (scheme < 0)
            return null;
        var end = raw.IndexOfAny(['/', '?'], scheme + 3);
        return end < 0 ? "/" : raw[end] == '/' ? raw[end..] : string.Concat("/", raw.AsSpan(end));
    }

    private static string? NormalizeEscapes(string path)
    {
        var (bytes, text) = (Encoding.UTF8.GetBytes(path), new StringBuilder(path.Length));
        for (var at = 0; at < bytes.Length; at++)
        {
            var (value, literal) = (bytes[at], PathCharacters);
            if (value == '%')
            {
                if (at + 2 >= bytes.Length || !char.IsAsciiHexDigit((char)bytes[at + 1]) || !char.IsAsciiHexDigit((char)bytes[at + 2]))
                    return null;
                value = byte.Parse(bytes.AsSpan(at + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                (at, literal) = (at + 2, UnreservedCharacters);
            }

            Append(text, value, literal);
        }

        return text.ToString();
    }

    /// <summary>HTTP/2 can carry a space or a control character in a query, which would end the request line of HTTP/1.1.</summary>
    private static string EscapeQuery(string query)
    {
        if (!query.AsSpan().ContainsAnyExcept(QueryCharacters))
            return query;
        var text = new StringBuilder(query.Length);
        foreach (var value in Encoding.UTF8.GetBytes(query))
            Append(text, value, QueryCharacters);
        return text.ToString();
    }

    private static void Append(StringBuilder text, byte value, SearchValues<char> literal)
    {
        if (literal.Contains((char)value))
            text.Append((char)value);
        else
            text.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
    }

    /// <summary>Each byte becomes one character, so the result of a prefix is a prefix of the result.</summary>
    private static string Decode(string normal)
    {
        var text = new StringBuilder(normal.Length);
        for (var at = 0; at < normal.Length; at += normal[at] == '%' ? 3 : 1)
        {
            text.Append(normal[at] == '%'
                ? (char)byte.Parse(normal.AsSpan(at + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
                : normal[at]);
        }

        return text.Replace('\\', '/').ToString();
    }
}
