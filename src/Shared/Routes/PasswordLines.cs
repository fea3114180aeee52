using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Routes;

/// <summary>The lines of htpasswd files that the proxy can use.</summary>
public static partial class PasswordLines
{
    /// <summary>One check at this cost takes about a second, and each step doubles that.</summary>
    public const int MaxBcryptCost = 14;

    /// <summary>The reason why the hash cannot be used; null: it can.</summary>
    public static string? FindDefect(string hash)
    {
        if (!Format().IsMatch(hash))
            return "its hash is not bcrypt, apr1 or SHA-1";
        return hash[1] == '2' && int.Parse(hash.AsSpan(4, 2), CultureInfo.InvariantCulture) is < 4 or > MaxBcryptCost
            ? $"its bcrypt cost is outside 4-{MaxBcryptCost}"
            : null;
    }

    /// <summary>A sentence about the first user who cannot log in; null if all can.</summary>
    public static string? FindProblem(IEnumerable<string> lines) => (
        from line in lines
        let fields = line.Split(':')
        let defect = fields.Length > 1 ? FindDefect(fields[1]) : null
        where defect is not null
        select $"user {ControlCharacters.Escape(fields[0])} cannot log in, because {defect}").FirstOrDefault();

    [GeneratedRegex(
        @"^(\$2[aby]\$[0-9]{2}\$[./0-9A-Za-z]{53}|\$apr1\$[!-#%-~]{0,8}\$[./0-9A-Za-z]{22}|\{SHA\}[+/0-9A-Za-z]{27}=)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Format();
}
