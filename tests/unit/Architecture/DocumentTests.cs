using System.Text.RegularExpressions;
using Orchestrator.Cli.Commands;
using Orchestrator.Server;
using Orchestrator.Shared.Hosting;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manual;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>
/// The pages name paths, commands and other pages: all of these must exist. They describe the present product, and only those for
/// developers name its sources.
/// </summary>
public sealed partial class DocumentTests
{
    private const string Index = "docs/README.md";

    private static readonly DocumentPage[] Written = [.. DocumentPage.All.Where(page => !page.IsGenerated)];

    [Fact]
    public void Every_path_exists() => AssertNone(
        from page in Written
        from code in page.Code()
        from path in RepositoryPath().Matches(code)
        where !Path.Exists(Checkout.At(path.Groups["path"].Value))
        select $"{page.Name}: there is no {path.Groups["path"].Value}");

    [Fact]
    public void Every_command_exists_with_its_flags() => AssertNone(
        from page in Written.Concat(ExampleHeaders())
        from code in page.Code()
        from command in OrchCommand().Matches(code)
        let problem = ProblemOf(command.Groups["words"].Value.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        where problem is not null
        select $"{page.Name}: {command.Value.Trim()}: {problem}");

    [Fact]
    public void Every_link_leads_to_a_file_and_a_heading()
    {
        var anchors = DocumentPage.All.SelectMany(page => page.Anchors().Select(anchor => $"{Checkout.At(page.Name)}#{anchor}"))
            .ToHashSet(StringComparer.Ordinal);
        AssertNone(
            from page in DocumentPage.All
            from link in Link().Matches(page.Text)
            let file = link.Groups["file"].Value is { Length: > 0 } named
                ? Path.GetFullPath(named, Path.GetDirectoryName(Checkout.At(page.Name))!)
                : Checkout.At(page.Name)
            let heading = link.Groups["heading"].Value
            where !Path.Exists(file) || (heading.Length > 0 && !anchors.Contains($"{file}#{heading}"))
            select $"{page.Name}: {link.Value} leads nowhere");
    }

    [Fact]
    public void Every_page_that_the_code_or_an_example_names_exists() => AssertNone(
        from file in Checkout.Sources().Concat(Examples())
        from mention in PageMention().Matches(File.ReadAllText(file))
        let page = DocumentPage.All.FirstOrDefault(known => known.Name == mention.Groups["page"].Value)
        let heading = mention.Groups["heading"].Value
        where page is null || (heading.Length > 0 && !page.Anchors().Contains(heading, StringComparer.Ordinal))
        select $"{file}: there is no {mention.Value}");

    [Fact]
    public void The_index_lists_every_page() => Assert.Empty(
        DocumentPage.All.Select(page => page.Name)
            .Where(name => name.StartsWith("docs/", StringComparison.Ordinal) && name != Index)
            .Except(
                Link().Matches(File.ReadAllText(Checkout.At(Index))).Select(link => $"docs/{link.Groups["file"].Value}"),
                StringComparer.Ordinal));

    /// <summary><c>scripts/copy-manual</c> finds them by these links.</summary>
    [Fact]
    public void The_architecture_lists_every_readme_beside_the_code() => Assert.Empty(
        DocumentPage.All.Where(page => page.IsForDevelopers).Select(page => page.Name)
            .Where(name => name.EndsWith("/README.md", StringComparison.Ordinal))
            .Except(
                Link().Matches(File.ReadAllText(Checkout.At("ARCHITECTURE.md"))).Select(link => link.Groups["file"].Value),
                StringComparer.Ordinal));

    [Fact]
    public void The_readme_is_short()
    {
        var readme = DocumentPage.All[0].Text;
        Assert.InRange(readme.Count(c => c == '\n'), 1, 80);
        Assert.InRange(Link().Count(readme), 1, 12);
    }

    [Fact]
    public void The_steps_of_an_upgrade_fit_one_screen()
    {
        var lines = File.ReadAllLines(Checkout.At("docs/upgrade.md"));
        Assert.InRange(Array.FindIndex(lines, line => line.StartsWith("## What changes", StringComparison.Ordinal)), 1, 45);
    }

    /// <summary>The acceptance tests run <c>sh</c> blocks, save named files, and look for the lines of <c>text</c> blocks.</summary>
    [Fact]
    public void The_guide_has_only_blocks_that_its_test_uses() => AssertNone(
        from page in DocumentPage.All
        where page.IsGuide
        from block in page.Blocks
        where block.Text.Length == 0 || (block.Language is not ("sh" or "text") && !FileName().IsMatch(block.Text))
        select $"{page.Name}: no test uses the block after '{block.Introduction}'");

    [Fact]
    public void Every_page_of_the_guide_with_a_block_is_named_by_an_acceptance_test()
    {
        var tests = string.Concat(Directory.GetFiles(Checkout.At("tests/acceptance/Manual"), "*.cs").Select(File.ReadAllText));
        Assert.All(
            DocumentPage.All.Where(page => page.IsGuide && page.Blocks.Any()),
            page => Assert.Matches($"[\"/]{Path.GetFileNameWithoutExtension(page.Name)}[\".]", tests));
    }

    [Fact]
    public void The_guide_and_the_reference_name_no_earlier_version() => AssertNone(
        from page in Written
        where !page.IsForDevelopers && page.Name != Index && page.Name != "docs/upgrade.md"
        from mention in VersionMention().Matches(page.Text)
        let version = Version.Parse(mention.Groups["version"].Value)
        where version < Version.Parse(Release.Version) && ReleasedLists.Versions("commands").Contains(version)
        select $"{page.Name}: '{mention.Value}' belongs in docs/upgrade.md");

    [Fact]
    public void Only_pages_for_developers_name_the_sources() => AssertNone(
        from page in DocumentPage.All
        where !page.IsForDevelopers
        from path in SourcePath().Matches(page.Text)
        select $"{page.Name}: {path.Value} belongs in a README beside the code");

    [Fact]
    public void No_page_names_a_version_that_was_not_released()
    {
        var present = Version.Parse(Release.Version);
        var fixtures = Directory.GetDirectories(Checkout.At("tests/integration/Compatibility/Released"));
        List<Version> released = [.. fixtures.Select(directory => Version.Parse(Path.GetFileName(directory))), present];
        AssertNone(
            from page in DocumentPage.All
            from mention in VersionMention().Matches(page.Text)
            let version = Version.Parse(mention.Groups["version"].Value)
            where version <= present && !released.Contains(version)
            select $"{page.Name}: '{mention.Value}' is not one of {string.Join(", ", released)}");
    }

    [Fact]
    public void No_page_reports_what_was_tried() => AssertNone(
        from page in DocumentPage.All
        from report in Report().Matches(page.Text)
        select $"{page.Name}: '{report.Value}': say what works, or what the tests cover");

    private static string[] Examples() => Directory.GetFiles(Checkout.At("examples"), "*.yml", SearchOption.AllDirectories);

    /// <summary>In the comment at the top of an example, commands are indented.</summary>
    private static IEnumerable<DocumentPage> ExampleHeaders() => Examples().Select(file => new DocumentPage(
        Path.GetFileName(file),
        string.Join('\n', File.ReadLines(file).TakeWhile(line => line.StartsWith('#')).Select(line => $" {line[1..]}"))));

    private static void AssertNone(IEnumerable<string> problems) =>
        Assert.Equal("", string.Join('\n', problems.Distinct(StringComparer.Ordinal)));

    /// <summary>Null: the command line has such a command with such flags.</summary>
    private static string? ProblemOf(string[] words)
    {
        if (words[0].StartsWith("--", StringComparison.Ordinal)
            && File.ReadAllText(Checkout.At("orch")).Contains($" = {words[0]} ]", StringComparison.Ordinal))
            words = words[1..]; // a flag of the script ./orch
        if (words is ["proxy"] or ["proxy", "--dir", _])
            return null; // Program runs it without the command line
        var root = CommandTable.Root(words, HostCommands.CreateShell());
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

    [GeneratedRegex(@"(?<![\w./~-])(\./)?(?<path>((src|tests|scripts|docs|examples)/[\w./-]*\w)|([A-Z]\w+(\.\w+)*\.(md|props|txt)))",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RepositoryPath();

    [GeneratedRegex(@"(?<![\w./-])(\./|/usr/local/bin/)?orch +(?<words>[a-zA-Z-]((?! 2>)[^#|;&<>()""'`])*)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex OrchCommand();

    [GeneratedRegex(@"\]\((?<file>[^)#\s:]*)(#(?<heading>[^)\s]+))?\)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<![\w./-])(?<page>docs/(design/|guide/|reference/)?[a-z-]+\.md|src/[\w/]*README\.md)(#(?<heading>[a-z0-9-]+))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PageMention();

    [GeneratedRegex(@"\A# (add to )?[A-Za-z.]+\n", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex FileName();

    /// <summary>A user who builds a program has to name its project.</summary>
    [GeneratedRegex(@"(?<!dotnet publish )\bsrc/[A-Z][\w./-]*", RegexOptions.CultureInvariant)]
    private static partial Regex SourcePath();

    /// <summary>Three numbers that are not part of an address, or two after a word that announces a version.</summary>
    [GeneratedRegex(@"((?<![\d.])(?<version>0\.\d+\.\d+)|\b(orch|versions?|releases?)( before)?\s(?<version>0\.\d+))(?!\.?\d)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex VersionMention();

    [GeneratedRegex(@"\b(untried|(we|was|were|been|not)\stried(?!\sagain)|so\sfar|turned\sout)\b",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Report();
}
