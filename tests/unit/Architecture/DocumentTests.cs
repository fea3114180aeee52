using System.Text.RegularExpressions;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>
/// README, ARCHITECTURE, CONTRIBUTING and the pages in docs name paths, commands and other pages: all of these must exist.
/// </summary>
public sealed partial class DocumentTests
{
    private static readonly string[] Pages =
    [
        "README.md", "ARCHITECTURE.md", "CONTRIBUTING.md",
        .. Directory.GetFiles(Checkout.At("docs"), "*.md").Select(file => $"docs/{Path.GetFileName(file)}").Order(StringComparer.Ordinal),
    ];

    [Fact]
    public void Every_path_exists() => AssertNone(
        from page in Pages
        from code in Code(Read(page))
        from path in RepositoryPath().Matches(code)
        where !Path.Exists(Checkout.At(path.Groups["path"].Value))
        select $"{page}: there is no {path.Groups["path"].Value}");

    [Fact]
    public void Every_command_exists_with_its_flags() => AssertNone(
        from page in Pages
        from code in Code(Read(page))
        from command in OrchCommand().Matches(code)
        let problem = ProblemOf(command.Groups["words"].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        where problem is not null
        select $"{page}: {command.Value.Trim()}: {problem}");

    [Fact]
    public void Every_link_leads_to_a_file_and_a_heading() => AssertNone(
        from page in Pages
        from link in Link().Matches(Read(page))
        let file = link.Groups["file"].Value is { Length: > 0 } named
            ? Path.GetFullPath(named, Path.GetDirectoryName(Checkout.At(page))!)
            : Checkout.At(page)
        let heading = link.Groups["heading"].Value
        where !Path.Exists(file) || (heading.Length > 0 && !Headings(File.ReadAllText(file)).Contains(heading, StringComparer.Ordinal))
        select $"{page}: {link.Value} leads nowhere");

    [Fact]
    public void The_readme_lists_every_page() =>
        Assert.Empty(
            Pages.Skip(1).Except(Link().Matches(Read("README.md")).Select(link => link.Groups["file"].Value), StringComparer.Ordinal));

    private static void AssertNone(IEnumerable<string> problems) =>
        Assert.Equal("", string.Join('\n', problems.Distinct(StringComparer.Ordinal)));

    /// <summary>Null: the command line has such a command with such flags.</summary>
    private static string? ProblemOf(string[] words)
    {
        if (words[0].StartsWith("--", StringComparison.Ordinal) && Read("orch").Contains($" = {words[0]} ]", StringComparison.Ordinal))
            words = words[1..]; // a flag of the script ./orch
        if (words is ["proxy"] or ["proxy", "--dir", _])
            return null; // Program runs it without the command line
        var root = CommandTable.Root(words, Shell.FromProcess());
        try
        {
            var guarded = ArgumentNormalizer.Normalize(root, words);
            if (guarded.Unknown is { } unknown)
                return $"'{guarded.Path}' has no command '{unknown}'";
            var names = guarded.Command.Options.Concat(root.Options).SelectMany(option => option.Aliases.Append(option.Name))
                .ToHashSet(StringComparer.Ordinal);
            return guarded.Tokens.TakeWhile(token => token != "--")
                .Where(token => token.Length > 1 && token[0] == '-' && !IsFlag(token.Split('=')[0], names))
                .Select(token => $"'{guarded.Path}' has no flag {token}")
                .FirstOrDefault();
        }
        catch (CommandException named) when (named.Message.StartsWith("flag needs an argument", StringComparison.Ordinal))
        {
            return null; // prose names a flag without a value
        }
        catch (CommandException refused)
        {
            return refused.Message.Split('\n')[0];
        }
    }

    /// <summary>Short switches can be written together: <c>-it</c>.</summary>
    private static bool IsFlag(string token, HashSet<string> names) =>
        names.Contains(token) || (token[1] != '-' && token.Skip(1).All(letter => names.Contains($"-{letter}")));

    /// <summary>Indented lines without their comments, a command on several lines as one; and what stands between backticks.</summary>
    private static IEnumerable<string> Code(string page)
    {
        var lines = page.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n')
            .ToLookup(line => line.StartsWith("    ", StringComparison.Ordinal));
        return [.. lines[true].Select(line => Comment().Replace(line, "")),
            .. Span().Matches(string.Join(' ', lines[false])).Select(span => span.Groups["code"].Value)];
    }

    /// <summary>As the names by which links reach them.</summary>
    private static IEnumerable<string> Headings(string page) =>
        page.Split('\n').Where(line => line.StartsWith('#'))
            .Select(line =>
                string.Concat(line.TrimStart('#').Trim().ToLowerInvariant().Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
                .Replace(' ', '-'));

    private static string Read(string file) => File.ReadAllText(Checkout.At(file));

    [GeneratedRegex(@"(?<![\w./~-])(\./)?(?<path>((src|tests|scripts|docs|examples)/[\w./-]*\w)|([A-Z]\w+(\.\w+)*\.(md|props|txt)))",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RepositoryPath();

    [GeneratedRegex(@"(?<![\w./-])(\./|/usr/local/bin/)?orch +(?<words>[a-zA-Z-][^#|;&<>()""'`]*)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex OrchCommand();

    [GeneratedRegex(@"\]\((?<file>[^)#\s:]*)(#(?<heading>[^)\s]+))?\)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Link();

    [GeneratedRegex("`(?<code>[^`]+)`", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Span();

    [GeneratedRegex(@"\s#\s.*$", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Comment();
}
