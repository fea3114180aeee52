namespace Orchestrator.Shared.Masking;

/// <summary>The one list of the words by which a name says that its value is a secret. The dashboard's masking.js repeats it.</summary>
public static class SecretNames
{
    public static IReadOnlyList<string> Words { get; } =
        ["password", "passwd", "passphrase", "pass", "pwd", "pw", "secret", "token", "key", "salt", "credential"];

    /// <summary>Words of names whose values often contain a secret, such as the address of a webhook.</summary>
    public static IReadOnlyList<string> Hints { get; } = ["auth", "private", "dsn", "webhook"];

    /// <summary>After one of the <see cref="Words"/>, these say that the value only describes the secret.</summary>
    private static readonly string[] Attributes =
    [
        "file", "path", "dir", "url", "uri", "id", "name", "type", "enable", "enabled", "disable", "disabled", "length", "ttl", "expiry",
        "lifetime", "prefix",
    ];

    /// <summary>Directly before one of them, these say that the value is a switch, or a key that opens nothing.</summary>
    private static readonly string[] Qualifiers = ["enable", "disable", "public", "sort", "partition", "routing"];

    private static readonly char[] Digits = [.. "0123456789"];

    /// <summary>For hiding a value, where a mistake costs little.</summary>
    public static bool MayBeSecret(string name) => Words.Concat(Hints).Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));

    /// <summary>For a question, and for hiding a value that is an ordinary word in every text.</summary>
    public static bool IsSecret(string name)
    {
        var parts = name.Split('_', '-', '.').Select(part => part.TrimEnd(Digits)).ToList();
        var at = parts.FindLastIndex(IsWord);
        if (at < 0 || name is "PWD" or "OLDPWD")
            return false;
        var isQualified = at > 0 && Qualifiers.Contains(parts[at - 1], StringComparer.OrdinalIgnoreCase);
        return !isQualified && !parts.Skip(at + 1).Intersect(Attributes, StringComparer.OrdinalIgnoreCase).Any();

        // Names run words together, as PGPASSWORD and APIKEYS do.
        static bool IsWord(string part) => !part.Equals("bypass", StringComparison.OrdinalIgnoreCase) && Words.Any(word =>
            part.EndsWith(word, StringComparison.OrdinalIgnoreCase) || part.EndsWith($"{word}s", StringComparison.OrdinalIgnoreCase));
    }
}
