namespace Orchestrator.Proxy.Guards;

/// <summary>
/// Names of headers, and prefixes that end in <c>*</c>. CGI and its heirs read other signs as a hyphen, and so does this.
/// </summary>
internal sealed class HeaderNameSet(IEnumerable<string> patterns)
{
    private readonly string[] patterns = [.. patterns.Distinct(StringComparer.OrdinalIgnoreCase)];

    internal bool Includes(string name)
    {
        foreach (var pattern in patterns)
        {
            var length = pattern is [.., '*'] ? pattern.Length - 1 : pattern.Length;
            var matches = length < pattern.Length ? name.Length >= length : name.Length == length;
            for (var at = 0; matches && at < length; at++)
                matches = Fold(name[at]) == Fold(pattern[at]);
            if (matches)
                return true;
        }

        return false;
    }

    private static char Fold(char c) => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '-';
}
