using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>A <c>redirectregex</c> middleware from one path to another path of the same host, as from /admin to /admin/.</summary>
internal sealed record TraefikPathRedirect(string From, string To)
{
    /// <summary>The beginnings of a pattern that stand for any host, and the beginning of a replacement that keeps it.</summary>
    private static readonly (string Pattern, string Replacement)[] Origins =
        [("(https?://[^/]+)", "$1"), ("https?://([^/]+)", "https://$1"), ("https://([^/]+)", "https://$1"), ("(.*)", "$1")];

    internal bool IsTemporary { get; init; }

    /// <summary>Null for a pattern or a replacement of another form.</summary>
    internal static TraefikPathRedirect? Parse(string pattern, string replacement, TraefikSupport support)
    {
        var text = pattern.TrimStart('^').Replace(@"\/", "/", StringComparison.Ordinal);
        var target = replacement.Replace("${1}", "$1", StringComparison.Ordinal);
        var (start, kept) = Array.Find(Origins, origin => text.StartsWith(origin.Pattern, StringComparison.Ordinal));
        if (start is null || text is "(.*)/$" || !text.EndsWith('$') || !target.StartsWith(kept, StringComparison.Ordinal))
            return null;

        // This group also matches the start of a longer path. Released managers read it as the host alone, and claim the one path.
        if (start is "(.*)" && support >= TraefikSupport.Pages)
            return null;
        var (from, to) = (text[start.Length..^1], target[kept.Length..]);
        return from != to && IsPlain(from) && IsPlain(to) ? new(from, to) : null;
    }

    /// <summary>The route that redirects these requests in place of <paramref name="forwarding"/>, with its protection.</summary>
    internal HttpRoute Before(HttpRoute forwarding) => new()
    {
        Host = forwarding.Host, Path = From, Match = PathMatch.Exact, Schemes = forwarding.Schemes, Redirect = To,
        BasicAuth = forwarding.BasicAuth, Allow = forwarding.Allow, ForwardAuth = forwarding.ForwardAuth,
        Conditions = forwarding.Conditions, Challenge = forwarding.Challenge, HasTemporaryRedirect = IsTemporary,
        HasTemporaryHttpsRedirect = forwarding.HasTemporaryHttpsRedirect,
    };

    private static bool IsPlain(string path) =>
        RouteValidation.FindPathMistake(path) is null && path.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '-' or '_' or '.');
}
