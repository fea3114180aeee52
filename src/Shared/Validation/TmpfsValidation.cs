using System.Text.RegularExpressions;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the options of a tmpfs. The kernel only returns EINVAL for a wrong one, and only when the container starts.</summary>
public static partial class TmpfsValidation
{
    /// <summary>The options of mount(8) without a value, then those of tmpfs(5).</summary>
    private static readonly string[] Flags =
    [
        "ro", "rw", "suid", "nosuid", "dev", "nodev", "exec", "noexec", "sync", "async", "dirsync", "atime", "noatime",
        "diratime", "nodiratime",
        "relatime", "norelatime", "strictatime", "nostrictatime", "private", "rprivate", "slave", "rslave",
        "shared", "rshared", "unbindable",
        "runbindable", "defaults", "noswap",
    ];

    /// <summary>An error for an option; null when it is valid.</summary>
    public static string? Problem(string word) => IsKnown(word)
        ? null
        : $"invalid tmpfs option '{word}': use size=BYTES[kmg] or size=N%, mode=OCTAL, uid=N, gid=N, nr_inodes=N, nr_blocks=N, mpol=POLICY, huge=WHEN, and {string.Join(", ", Flags)}";

    private static bool IsKnown(string word)
    {
        var equals = word.IndexOf('=');
        if (equals < 0)
            return Flags.Contains(word);
        var value = word[(equals + 1)..];
        return word[..equals] switch
        {
            "size" => Size().IsMatch(value) || Percent().IsMatch(value),
            "nr_blocks" or "nr_inodes" => Size().IsMatch(value),
            "uid" or "gid" =>
                uint.TryParse(value, System.Globalization.NumberStyles.None, System.Globalization.CultureInfo.InvariantCulture, out _),
            "mode" => value.Length is > 0 and <= 5 && value.All(c => c is >= '0' and <= '7'),
            "mpol" => value.Length > 0,
            "huge" => value is "never" or "always" or "within_size" or "advise",
            _ => false,
        };
    }

    [GeneratedRegex(@"^[0-9]+[kKmMgGtTpPeE]?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Size();

    [GeneratedRegex(@"^[0-9]+%\z", RegexOptions.CultureInvariant)]
    private static partial Regex Percent();
}
