using System.Globalization;
using System.Text;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>The host names of routes. Their normal form is lower-case ASCII without a final dot.</summary>
public static class HostNames
{
    /// <summary>The host of a route that takes the requests which no other route matches. It has no certificate, so no HTTPS.</summary>
    public const string Any = "*";

    private const string Wildcard = "*.";
    private const int MaxLength = 253;
    private const int MaxLabelLength = 63;

    // RFC 6761, 6762 (with its appendix G) and 8375, and ICANN's .internal. ".example" is missing: it stands for a public name.
    public static IReadOnlyList<string> PrivateDomains { get; } =
        ["localhost", "test", "internal", "invalid", "local", "localdomain", "home.arpa", "lan", "home", "corp", "intranet", "private"];

    /// <summary>The normal form of a name as a user writes it, with Punycode for international labels; null if it is invalid.</summary>
    public static string? Normalize(string text) => Normalize(text, out _);

    /// <param name="problem">Empty if the name is valid.</param>
    public static string? Normalize(string text, out string problem)
    {
        var name = (text is [_, .., '.'] ? text[..^1] : text).ToLowerInvariant();
        if (name.Length <= MaxLength && !Ascii.IsValid(name))
            name = string.Join('.', name.Split('.').Select(ToPunycode));
        var reason = FindMistake(name);
        problem = reason is null ? "" : $"'{ControlCharacters.Escape(text)}' is not a host name: {reason}";
        return reason is null ? name : null;
    }

    /// <summary>Whether the name is valid and in its normal form.</summary>
    public static bool IsValid(string host) => Normalize(host) == host;

    public static bool IsWildcard(string host) => host.StartsWith(Wildcard, StringComparison.Ordinal);

    /// <summary>The wildcard that matches a name. Null: the name has one label.</summary>
    public static string? WildcardFor(string host) =>
        host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? string.Concat("*", host.AsSpan(dot)) : null;

    /// <summary>Whether clients can name the host in a TLS handshake, which they cannot do for an address (RFC 6066, section 3).</summary>
    public static bool AllowsTls(string host) => host != Any && !AddressText.TryRead(host, out _);

    /// <summary>Whether no public authority signs the name, which is in normal form: it has one label, or a private domain.</summary>
    public static bool IsPrivate(string host)
    {
        var name = IsWildcard(host) ? host[Wildcard.Length..] : host;
        return !name.Contains('.', StringComparison.Ordinal) || PrivateDomains.Any(domain =>
            name.EndsWith(domain, StringComparison.Ordinal) && (name.Length == domain.Length || name[^(domain.Length + 1)] == '.'));
    }

    /// <summary>Whether the cluster's private CA signs for the host: a private name, or the address of the dashboard.</summary>
    public static bool UsesPrivateCa(string host) => IsPrivate(host) || AddressText.TryRead(host, out _);

    /// <summary>The host as a URL has it: an IPv6 address is in brackets.</summary>
    public static string InUrl(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    private static string ToPunycode(string label)
    {
        try
        {
            // Without Unicode's tables there is no normalisation, and a browser would encode other characters differently.
            return Ascii.IsValid(label) || !label.EnumerateRunes().All(IsUnambiguous) ? label : new IdnMapping().GetAscii(label);
        }
        catch (ArgumentException)
        {
            return label; // FindMistake names its characters
        }

        static bool IsUnambiguous(Rune c) => c.Value == '-' || (Rune.IsLetterOrDigit(c) && c.Value is not (>= 0xfb00 and <= 0xffef));
    }

    private static string? FindMistake(string name)
    {
        if (name == Any || (!name.Contains(':', StringComparison.Ordinal) && AddressText.TryRead(name, out _)))
            return null;
        if (name.Length is 0 or > MaxLength)
            return name.Length == 0 ? "it is empty" : $"it is longer than {MaxLength} characters";
        if (name.Contains('/', StringComparison.Ordinal))
            return "write it without a scheme and a path";
        if (name.Contains(':', StringComparison.Ordinal))
            return "write it without a port; the tasks' port is the option 'port'";
        var labels = (IsWildcard(name) ? name[Wildcard.Length..] : name).Split('.');
        return labels.Select(FindLabelMistake).FirstOrDefault(mistake => mistake is not null)
            ?? (labels[^1].All(char.IsAsciiDigit) ? "its last label is a number" : null);
    }

    private static string? FindLabelMistake(string label) => label switch
    {
        "" => "it has an empty label",
        _ when label.Contains('*', StringComparison.Ordinal) => "a wildcard is the whole first label, as in *.shop.example",
        _ when !Ascii.IsValid(label) => "write this international name in Punycode (xn--…)",
        _ when !label.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') => "use letters, digits, '-' and '.'",
        { Length: > MaxLabelLength } => $"a label is longer than {MaxLabelLength} characters",
        ['-', ..] or [.., '-'] => "a label begins or ends with '-'",
        _ => null,
    };
}
