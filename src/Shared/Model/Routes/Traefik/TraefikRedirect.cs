using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Routes.Traefik;

/// <summary>A <c>redirectregex</c> middleware that changes only the scheme or the host, and keeps the path.</summary>
/// <remarks>The pattern is compared with the usual forms and never run: a manager must not spend its time on a user's pattern.</remarks>
/// <param name="Scheme">The scheme of the requests that it redirects; null: both.</param>
/// <param name="Hosts">The hosts that it redirects; empty: every host that begins with <paramref name="Prefix"/>.</param>
/// <param name="Target">The new host. With empty <paramref name="Hosts"/>, the text that replaces the prefix.</param>
internal sealed record TraefikRedirect(string? Scheme, IReadOnlyList<string> Hosts, string Prefix, string Target)
{
    private static readonly (string Text, string? Scheme)[] Schemes = [("https?://", null), ("https://", "https"), ("http://", "http")];

    private static readonly string[] Tails = ["/?(.*)", "/(.*)", "(/.*)", "(/.*)?", "(.*)", "(.+)"];

    /// <summary>Null for a pattern or a replacement of another form.</summary>
    internal static TraefikRedirect? Parse(string pattern, string replacement)
    {
        var text = pattern.TrimStart('^').TrimEnd('$').Replace(@"\.", ".", StringComparison.Ordinal)
            .Replace(@"\/", "/", StringComparison.Ordinal);
        var target = replacement.Replace("${1}", "$1", StringComparison.Ordinal);
        var (start, scheme) = Array.Find(Schemes, known => text.StartsWith(known.Text, StringComparison.Ordinal));
        if (start is null || Array.Find(Tails, known => text.EndsWith(known, StringComparison.Ordinal)) is not { } tail
            || !target.StartsWith("https://", StringComparison.Ordinal) || !target.EndsWith("$1", StringComparison.Ordinal))
            return null;
        var (from, to) = (text[start.Length..Math.Max(start.Length, text.Length - tail.Length)], target[8..^2]);
        if (from is "" or "www." && to is "" or "www.")
            return new(scheme, [], from, to);
        const string OptionalWww = "(?:www.)?";
        var hasOptionalWww = from.StartsWith(OptionalWww, StringComparison.Ordinal);
        return HostNames.Normalize(hasOptionalWww ? from[OptionalWww.Length..] : from) is ([not '*', ..] and var host)
            && HostNames.Normalize(to.TrimEnd('/')) is ([not '*', ..] and var next) && to.EndsWith('/') == (tail[0] == '/')
                ? new(scheme, hasOptionalWww ? [host, "www." + host] : [host], "", next)
                : null;
    }

    /// <summary>The host to which a request is sent by HTTPS; null if it is not redirected.</summary>
    internal string? Apply(string scheme, string host) => (Scheme ?? scheme) != scheme ? null
        : Hosts.Count > 0 ? (Hosts.Contains(host) ? Target : null)
        : host.StartsWith(Prefix, StringComparison.Ordinal) ? Target + host[Prefix.Length..]
        : null;
}
