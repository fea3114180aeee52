using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Orchestrator.Cli.Commands.Releases;

/// <summary>Reads a release's lists of checksums, and finds the servers' packages by the names that <c>scripts/package</c> gives.</summary>
internal static partial class ReleaseIndex
{
    /// <summary>The checksums of all files, as sha256sum(1) writes them.</summary>
    internal const string Checksums = "SHA256SUMS";

    /// <summary>An optional file of the same form: for each package, the checksum of the program inside.</summary>
    internal const string ProgramChecksums = "SHA256SUMS.programs";

    /// <summary>Returns the checksum of each file name.</summary>
    /// <param name="location">The list's path or URL, for messages.</param>
    /// <exception cref="CommandException">The text is not such a list.</exception>
    internal static Dictionary<string, string> Parse(string text, string location)
    {
        if (text.TrimStart().StartsWith('<'))
            throw new CommandException($"{location} is a web page, not a list of checksums: specify the directory that contains the files");
        var sums = new Dictionary<string, string>(StringComparer.Ordinal);
        var number = 0;
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            number++;
            if (line.Length == 0)
                continue;
            if (Line().Match(line) is not { Success: true } match)
                throw new CommandException($"{location}, line {number}: expected a SHA-256 checksum and a file name");
            var name = match.Groups["name"].Value;
            var sum = match.Groups["sum"].Value.ToLowerInvariant();
            if (name.AsSpan().ContainsAny('/', '\\', ':') || name is "." or "..")
                throw new CommandException($"{location}, line {number}: '{name}' is a path, but a release has all files in one directory");
            if (!sums.TryAdd(name, sum) && sums[name] != sum)
                throw new CommandException($"{location}, line {number}: {name} has two different checksums");
        }
        return sums;
    }

    /// <exception cref="CommandException">There is no package, or the choice for a host would be ambiguous.</exception>
    internal static ImmutableArray<ReleaseFile> FindPackages(
        Dictionary<string, string> sums, Dictionary<string, string> programs, string origin)
    {
        var files = new List<ReleaseFile>();
        foreach (var (name, sum) in sums)
        {
            if (Package().Match(name) is not { Success: true } match)
                continue;
            var format = Path.GetExtension(name) switch
            {
                ".deb" => PackageFormat.Deb,
                ".rpm" => PackageFormat.Rpm,
                _ => PackageFormat.Tarball,
            };
            var version = match.Groups["version"].Value;
            var machine = match.Groups["machine"].Value is "amd64" or "x86_64" ? "x86_64" : "aarch64";
            var file = new ReleaseFile(name, format, machine, sum, programs.GetValueOrDefault(name))
            {
                Version = version, Build = match.Groups["build"].Value,
            };
            if (files.Find(f => f.Version != file.Version || (f.Format == format && f.Machine == machine)) is { } other)
                throw new CommandException($"{origin} has packages of several versions, such as {other.Name} and {name}: keep one version");
            files.Add(file);
        }
        return files.Count > 0 ? [.. files] : throw new CommandException($"{origin} lists no orch server package in its {Checksums}");
    }

    /// <summary>An asterisk marks a file that was read as binary. <c>sha256sum ./*</c> writes the leading directory.</summary>
    [GeneratedRegex(@"^(?<sum>[0-9a-fA-F]{64}) [ *](\./)?(?<name>\P{Cc}+)$", RegexOptions.ExplicitCapture)]
    private static partial Regex Line();

    [GeneratedRegex(
        @"^orch[_-](?<build>(?<version>[0-9]+\.[0-9]+\.[0-9]+)([~+.-][A-Za-z0-9.+~-]*)?)"
            + @"(_(?<machine>amd64|arm64)\.deb|\.(?<machine>x86_64|aarch64)\.rpm|-linux-(?<machine>amd64|arm64)\.tar\.gz)$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Package();
}
