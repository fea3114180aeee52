using System.Text.RegularExpressions;

namespace Orchestrator.Cli.Local;

/// <summary>A file as Git's index has it.</summary>
/// <param name="Name">Its path below the folder, in the index's spelling.</param>
internal sealed record IndexedFile(string Name)
{
    internal bool IsSymlink { get; init; }

    internal bool IsSubmodule { get; init; }

    /// <summary>Null if the file system's modes count.</summary>
    internal bool? IsExecutable { get; init; }

    /// <summary>Git has written CRLF where a checkout on Linux has LF.</summary>
    internal bool HasConvertedLineEnds { get; init; }
}

/// <summary>
/// Git's record of a folder's files. It has what a checkout on Windows or macOS does not show: modes, links, line ends and the case of
/// names. A build uses it to send the files of a checkout on Linux.
/// </summary>
internal sealed partial class GitIndex
{
    private readonly Dictionary<string, IndexedFile> files;

    private GitIndex(Dictionary<string, IndexedFile> files) => this.files = files;

    internal static GitIndex Empty { get; } = new([]);

    /// <summary>Empty without git, outside of a checkout, and where the checkout shows everything.</summary>
    internal static GitIndex Read(string? git, string folder)
    {
        if (git is null || !MayDiffer(folder))
            return Empty;
        var settings = LocalProgram.Ask(
            git, ["config", "--get-regexp", @"^core\.(filemode|symlinks|ignorecase|autocrlf|eol)$"], folder) ?? "";
        // With --eol Git reads every file. A checkout's settings could name a program for fsmonitor.
        string[] lineEnds = OperatingSystem.IsWindows() || MayWriteCrlf(settings) ? ["--eol"] : [];
        var listing = LocalProgram.Ask(git, ["-c", "core.fsmonitor=false", "ls-files", "--stage", .. lineEnds, "-z"], folder);
        if (listing is null)
            return Empty;
        var index = Parse(listing, settings, isWindows: OperatingSystem.IsWindows());
        var submodules = index.files.Values.Where(file => file.IsSubmodule).Select(file => file.Name).ToList();
        foreach (var name in submodules.Where(name => Path.Exists(Path.Combine(folder, name, ".git"))))
        {
            foreach (var file in Read(git, Path.Combine(folder, name)).files.Values)
                index.files[$"{name}/{file.Name}"] = file with { Name = $"{name}/{file.Name}" };
        }

        return index;
    }

    /// <param name="listing">The output of <c>git ls-files --stage -z</c>, with or without <c>--eol</c>.</param>
    /// <param name="settings">Lines such as <c>core.filemode false</c>. The last line of a key counts.</param>
    internal static GitIndex Parse(string listing, string settings, bool isWindows)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in settings.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ', 2)))
            values[line[0]] = line is [_, var value] ? value.ToLowerInvariant() : "true";
        var writesCrlf = Is("autocrlf") == true || values.GetValueOrDefault("core.eol") == "crlf" || isWindows;
        var comparer = Is("ignorecase") == true ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var found = new Dictionary<string, IndexedFile>(comparer);
        foreach (var entry in listing.Split('\0').Select(entry => Entry().Match(entry)).Where(entry => entry.Success))
        {
            var (mode, attribute, name) = (entry.Groups["mode"].Value, entry.Groups["attr"].Value.Trim(), entry.Groups["name"].Value);
            found[name] = new(name)
            {
                IsSymlink = mode == "120000" && Is("symlinks") == false,
                IsSubmodule = mode == "160000" && name != "./", // "./" is the folder itself, before its checkout
                IsExecutable = mode.StartsWith("100", StringComparison.Ordinal) && Is("filemode") == false ? mode == "100755" : null,
                HasConvertedLineEnds = writesCrlf && entry.Groups["index"].Value == "lf" && entry.Groups["tree"].Value is "crlf" or "mixed"
                    && attribute != "-text" && !attribute.EndsWith("eol=crlf", StringComparison.Ordinal)
                    && (attribute.Length > 0 || Is("autocrlf") == true),
            };
            for (var slash = name.LastIndexOf('/'); slash > 0 && found.TryAdd(name[..slash], new(name[..slash]));)
                slash = name.LastIndexOf('/', slash - 1);
        }

        return new(found);

        bool? Is(string key) => values.GetValueOrDefault($"core.{key}") switch
        {
            "true" or "yes" or "on" or "1" => true,
            "false" or "no" or "off" or "0" => false,
            _ => null,
        };
    }

    /// <summary>A file or a directory; null if Git does not track it.</summary>
    internal IndexedFile? Find(string name) => files.GetValueOrDefault(name);

    /// <summary>Git notes in a checkout's settings what the file system lacks, so a build on Linux does not start git.</summary>
    private static bool MayDiffer(string folder)
    {
        for (var above = folder; above is not null; above = Path.GetDirectoryName(above))
        {
            var git = Path.Combine(above, ".git");
            if (File.Exists(git))
                return true; // a submodule or a linked worktree, whose settings are elsewhere
            if (File.Exists(Path.Combine(git, "config")))
                return OperatingSystem.IsWindows() || HasLimitation(Path.Combine(git, "config"));
        }

        return false;
    }

    /// <summary>Whether the settings have <c>core.autocrlf</c> with another value than the usual two, or <c>core.eol crlf</c>.</summary>
    private static bool MayWriteCrlf(string settings) => settings.Split('\n')
        .Any(line => line.Contains("crlf", StringComparison.OrdinalIgnoreCase) && line.Split(' ')[^1] is not ("input" or "false"));

    private static bool HasLimitation(string settings)
    {
        try
        {
            return Limitation().IsMatch(File.ReadAllText(settings));
        }
        catch (UnauthorizedAccessException)
        {
            return false; // another user's checkout, which git would refuse too
        }
    }

    [GeneratedRegex(@"(?:filemode|symlinks) *= *false|(?:ignorecase|autocrlf) *= *true|eol *= *crlf", RegexOptions.IgnoreCase)]
    private static partial Regex Limitation();

    [GeneratedRegex(
        @"^(?<mode>\d+) \S+ \d\t(?:i/(?<index>\S*) +w/(?<tree>\S*) +attr/(?<attr>[^\t]*)\t)?(?<name>.+)\z", RegexOptions.Singleline)]
    private static partial Regex Entry();
}
