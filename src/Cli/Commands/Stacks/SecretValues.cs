using System.Text.RegularExpressions;
using Orchestrator.Shared.Masking;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Hides the values of variables that look like passwords or keys from those who can see the screen.</summary>
internal static partial class SecretValues
{
    private const string Hidden = "********";

    /// <param name="variable">As <c>NAME=VALUE</c>.</param>
    /// <returns>The value, or the part of it that can be shown.</returns>
    internal static string Mask(string variable)
    {
        if (variable.Split('=', 2) is not [var name, { Length: > 0 } value])
            return "";
        var isSecret = SecretNames.MayBeSecret(name) || SecretValue().IsMatch(value);
        return isSecret ? Hidden : UrlPassword().Replace(value, $"${{user}}{Hidden}@");
    }

    /// <summary>Several lines, a password's hash, a setting of a password, or a long run of letters and digits.</summary>
    [GeneratedRegex(
        @"\n|\$\w{1,8}\$|(password|pwd|secret|token|key)=|[a-z0-9+/]{24}",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex SecretValue();

    [GeneratedRegex("(?<user>://[^/:]{0,256}:).{1,1024}@", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex UrlPassword();
}
