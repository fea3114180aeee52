namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Decides which options of ssh a context keeps.</summary>
internal static class ContextSshOptions
{
    private static readonly string[] FileKeys = ["IdentityFile", "CertificateFile", "UserKnownHostsFile"];

    /// <summary>The given options replace the kept ones with the same keys.</summary>
    /// <param name="folder">The working directory, which later commands do not have.</param>
    internal static IReadOnlyList<string> Merge(IReadOnlyList<string> kept, IReadOnlyList<string> given, string folder) =>
    [
        .. given.Select(option => WithFullPath(option, folder)),
        .. kept.Where(option => !given.Select(KeyOf).Contains(KeyOf(option), StringComparer.OrdinalIgnoreCase)),
    ];

    private static string KeyOf(string option) => option.Split('=', ' ')[0];

    /// <summary>ssh expands <c>~</c>, <c>%</c> and <c>$</c> itself, and needs quotes around a space.</summary>
    private static string WithFullPath(string option, string folder)
    {
        if (option.Split('=', 2) is not [var key, [not ('~' or '%' or '$' or '"'), ..] and not "none" and var path]
            || !FileKeys.Contains(key, StringComparer.OrdinalIgnoreCase) || Path.IsPathRooted(path))
            return option;
        var full = Path.GetFullPath(path, folder).Replace(Path.DirectorySeparatorChar, '/');
        return full.Contains(' ', StringComparison.Ordinal) ? $"{key}=\"{full}\"" : $"{key}={full}";
    }
}
