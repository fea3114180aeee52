using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>A middleware that redirects all paths of a host: to the same path on another host or by HTTPS, or to one URL.</summary>
/// <remarks>A pattern is compared with the usual forms and never run: a manager must not spend its time on a user's pattern.</remarks>
/// <param name="Scheme">The scheme of the requests that it redirects; null: both.</param>
/// <param name="Target">The new host, or the URL, for the requests to a host; null if they are not redirected.</param>
internal sealed record TraefikRedirect(string? Scheme, Func<string, string?> Target)
{
    private const string Www = "www.";
    private const string OptionalWww = "(www.)?";

    private static readonly (string Text, string? Scheme)[] Schemes =
        [("https?://", null), ("http(s)?://", null), ("(http|https)://", null), ("https://", "https"), ("http://", "http")];

    private static readonly string[] Tails = ["/?(.*)", "/(.*)", "(/.*)", "(/.*)?", "(.*)", "(.+)", "/.*", ".*", ".+"];

    internal static TraefikRedirect ToHttps { get; } = new("http", host => host);

    internal bool IsTemporary { get; init; }

    /// <summary>The target is one URL. Such a redirect is also a way to keep clients from a path.</summary>
    internal bool IsToUrl { get; private init; }

    /// <summary>Null for a pattern or a replacement of another form.</summary>
    internal static TraefikRedirect? Parse(string pattern, string replacement)
    {
        var text = pattern.TrimStart('^').TrimEnd('$').Replace(@"\.", ".", StringComparison.Ordinal)
            .Replace(@"\/", "/", StringComparison.Ordinal).Replace("(?:", "(", StringComparison.Ordinal);
        var (start, scheme) = Array.Find(Schemes, known => text.StartsWith(known.Text, StringComparison.Ordinal));
        var rest = text[(start?.Length ?? 0)..];
        if (Array.Find(Tails, known => rest.EndsWith(known, StringComparison.Ordinal)) is not { } tail)
            return null;
        var from = rest[..^tail.Length];
        if (!replacement.Contains('$', StringComparison.Ordinal) && replacement.Split("://") is ["http" or "https", _, ..])
        {
            Func<string, bool>? hosts = from is "" && tail[0] != '/' ? _ => true : start is null ? null : Hosts(from);
            return hosts is null ? null : new(scheme, host => hosts(host) ? replacement : null) { IsToUrl = true };
        }

        if (start is null || !tail.Contains('(', StringComparison.Ordinal) || BeforeLastGroup(pattern, replacement) is not { } head
            || !head.StartsWith("https://", StringComparison.Ordinal))
            return null;
        var to = head["https://".Length..];

        // Here the last group has the host too.
        if (from is "" or Www or OptionalWww && to is "" or Www)
        {
            return new(scheme, host => from.Length > 0 && host.StartsWith(Www, StringComparison.Ordinal) ? to + host[Www.Length..]
                : from == Www ? null
                : to + host);
        }

        return Hosts(from) is { } matches && HostNames.Normalize(to.TrimEnd('/')) is ([not '*', ..] and var next)
            && to.EndsWith('/') == (tail[0] == '/')
                ? new(scheme, host => matches(host) ? next : null)
                : null;
    }

    /// <summary>Whether a redirect that <see cref="Parse"/> does not understand sends whole trees of paths to one place.</summary>
    /// <remarks>The pattern is for the whole URL, so one that begins with a slash never matches.</remarks>
    internal static bool MayProtect(string pattern, string replacement) =>
        pattern is not (['^', '/', ..] or [.., not ('*' or '+' or ')'), '$']) && !pattern.Contains("well-known", StringComparison.Ordinal)
        && (!pattern.TrimEnd('$', '?').EndsWith(')') || BeforeLastGroup(pattern, replacement.TrimEnd('/')) is null);

    /// <summary>The host or the URL to which a request is sent; null if it is not redirected.</summary>
    internal string? Apply(string scheme, string host) => (Scheme ?? scheme) == scheme ? Target(host) : null;

    /// <summary>Null unless the part of a pattern stands for one host, for one with and without <c>www</c>, or for all.</summary>
    private static Func<string, bool>? Hosts(string part)
    {
        if (part is "[^/]+" or "[^/]*" or "([^/]+)" or "([^/]*)")
            return _ => true;
        var hasOptionalWww = part.StartsWith(OptionalWww, StringComparison.Ordinal);
        return HostNames.Normalize(hasOptionalWww ? part[OptionalWww.Length..] : part) is ([not '*', ..] and var name)
            ? host => host == name || (hasOptionalWww && host == Www + name)
            : null;
    }

    /// <summary>The replacement without its end, if that is the pattern's last group; otherwise null.</summary>
    private static string? BeforeLastGroup(string pattern, string replacement)
    {
        var last = pattern.AsSpan().Count('(') - pattern.AsSpan().Count("(?");
        string[] references = [FormattableString.Invariant($"${last}"), FormattableString.Invariant($"${{{last}}}")];
        return Array.Find(references, end => replacement.EndsWith(end, StringComparison.Ordinal)) is { } found
            ? replacement[..^found.Length]
            : null;
    }
}
