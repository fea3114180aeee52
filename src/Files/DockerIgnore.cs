using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Files;

/// <summary>
/// The files that .dockerignore excludes from the context: the last matching pattern decides, and <c>!</c> includes files again.
/// </summary>
public sealed partial class DockerIgnore
{
    public static DockerIgnore Nothing { get; } = new([]);

    private readonly ImmutableArray<(PathPattern Pattern, bool Excludes)> rules;

    private DockerIgnore(ImmutableArray<(PathPattern, bool)> rules) => this.rules = rules;

    public bool IsEmpty => rules.IsEmpty;

    /// <summary>A pattern begins with <c>!</c>, so a file below an excluded directory may be included.</summary>
    public bool HasExceptions => rules.Any(rule => !rule.Excludes);

    /// <param name="where">The name of the file or flag, for error messages.</param>
    /// <exception cref="ImageException">A pattern is invalid.</exception>
    public static DockerIgnore Parse(string text, string where = ".dockerignore")
    {
        var parsed = ImmutableArray.CreateBuilder<(PathPattern, bool)>();
        foreach (var written in LineEnd().Split(text))
        {
            // Files that were joined have a byte order mark in the middle, and DOS ends a file with ^Z.
            var line = written.Trim('\ufeff', '\u001a');
            var pattern = line.Trim();
            if (pattern.Length == 0 || line.StartsWith('#'))
                continue;
            var excludes = pattern[0] != '!';
            if (pattern == "!")
                throw ImageException.Invalid($"{where}: illegal exclusion pattern: \"!\"");
            var clean = Clean(excludes ? pattern : pattern[1..].Trim());
            try
            {
                if (clean.Length > 0)
                    parsed.Add((PathPattern.Compile(WithFolders(clean)), excludes));
            }
            catch (FormatException e)
            {
                throw ImageException.Invalid($"{where}: {e.Message}");
            }
        }
        return new(parsed.ToImmutable());
    }

    /// <summary>As Go's <c>filepath.Clean</c>, and relative. A path above the context stays as it is and fits nothing.</summary>
    private static string Clean(string pattern)
    {
        var parts = new List<string>();
        foreach (var part in pattern.Split('/').Where(p => p is not ("" or ".")))
        {
            if (part == ".." && parts.Count > 0 && parts[^1] != "..")
                parts.RemoveAt(parts.Count - 1);
            else
                parts.Add(part);
        }
        return string.Join('/', parts);
    }

    /// <summary>
    /// Docker reads <c>a**b</c> as <c>a</c>, any directories, and <c>b</c>. Only <c>**</c> at the beginning of a pattern without other
    /// special characters is any text.
    /// </summary>
    private static string WithFolders(string pattern) =>
        pattern.StartsWith("**", StringComparison.Ordinal) && !PathPattern.HasMagic(pattern[2..])
            ? pattern
            : Folders().Replace(pattern, "**/");

    [GeneratedRegex(@"\*\*(?=[^/*])", RegexOptions.CultureInvariant)]
    private static partial Regex Folders();

    /// <summary>Matches Unicode line ends. A CR before <c>]</c> does not end a line: <c>Icon[CR]</c> names a macOS file.</summary>
    [GeneratedRegex(@"[\n\u0085\u2028\u2029]|\r(?!\])", RegexOptions.CultureInvariant)]
    private static partial Regex LineEnd();

    /// <summary>Whether a path is excluded. A pattern that matches a directory matches everything below it.</summary>
    public bool Excludes(string path)
    {
        var excluded = false;
        foreach (var (pattern, excludes) in rules)
        {
            if (excludes != excluded && pattern.IsMatchOfPathOrParent(path))
                excluded = excludes;
        }
        return excluded;
    }
}
