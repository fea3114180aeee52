using System.Text.RegularExpressions;
using Orchestrator.Tests.Unit.Manual;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>
/// The guide, the help and the dashboard say "cluster" and "node". "swarm" is only a command, "Swarm" is Docker's product, and a "server"
/// is not yet a node, or is a program such as a DNS server.
/// </summary>
public sealed partial class UserWordTests
{
    /// <summary>The pages of the commands that take a machine which is not yet a node, and the index.</summary>
    private static readonly string[] Joining = ["commands.md", "commands/node.md", "commands/setup.md", "commands/swarm.md"];

    [Fact]
    public void The_guide_says_cluster_and_node() => Assert.Empty(
        from page in DocumentPage.All
        where page.IsGuide && page.Name != "docs/guide/from-swarm.md" // Docker's machines are no nodes
        let prose = Code().Replace(page.Text, "")
        from word in Swarm().Matches(prose).Concat(MemberAsServer().Matches(prose))
        select $"{page.Name}: {word.Value}");

    [Fact]
    public void The_help_says_cluster_and_node() => Assert.Empty(
        from page in CommandPages.BuildSite()
        let prose = Code().Replace(page.Value, "")
        from word in Swarm().Matches(prose).Concat((Joining.Contains(page.Key) ? MemberAsServer() : Server()).Matches(prose))
        select $"{page.Key}: {word.Value}");

    [Fact]
    public void The_dashboard_says_cluster_and_node() => Assert.Empty(
        from file in Directory.GetFiles(Checkout.At("src/Dashboard/Web"), "*.js", SearchOption.AllDirectories)
        from text in ScriptText().Matches(File.ReadAllText(file))
        let label = text.Groups["text"].Value
        where label.Contains(' ', StringComparison.Ordinal) && (Swarm().IsMatch(label) || Server().IsMatch(label))
        select $"{Path.GetFileName(file)}: {label}");

    /// <summary>Blocks, spans, comments and the targets of links.</summary>
    [GeneratedRegex(@"```.*?```|`[^`]*`|<!--.*?-->|\]\([^)]*\)", RegexOptions.Singleline)]
    private static partial Regex Code();

    [GeneratedRegex(@"(?<!orch )(?<![\w./-])swarms?\b(?! (init|join|update)\b|-).{0,30}", RegexOptions.ExplicitCapture)]
    private static partial Regex Swarm();

    [GeneratedRegex(@"(?<!DNS )\b[Ss]ervers?\b.{0,30}")]
    private static partial Regex Server();

    [GeneratedRegex(@"\b(all|another|dead|each|every|its|other|same)\sservers?\b", RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex MemberAsServer();

    /// <summary>A comment is matched too, so that its apostrophes begin no text.</summary>
    [GeneratedRegex(@"//[^\n]*|/\*(?s:.*?)\*/|'(?<text>[^'\n]*)'|`(?<text>[^`\n]*)`", RegexOptions.ExplicitCapture)]
    private static partial Regex ScriptText();
}
