using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>A block between lines of three backticks.</summary>
/// <param name="Introduction">The paragraph before it.</param>
internal sealed record FencedBlock(string Language, string Text, string Introduction);

/// <summary>A Markdown page of the project.</summary>
/// <param name="Name">Its path in the checkout.</param>
internal sealed partial record DocumentPage(string Name, string Text)
{
    internal static IReadOnlyList<DocumentPage> All { get; } =
    [
        Read("README.md"), Read("ARCHITECTURE.md"), Read("CONTRIBUTING.md"),
        .. Directory.GetFiles(Checkout.At("docs"), "*.md", SearchOption.AllDirectories)
            .Select(file => $"docs/{Path.GetRelativePath(Checkout.At("docs"), file)}").Order(StringComparer.Ordinal).Select(Read),
        .. Directory.GetFiles(Checkout.At("src"), "README.md", SearchOption.AllDirectories)
            .Select(file => $"src/{Path.GetRelativePath(Checkout.At("src"), file)}")
            .Where(name => !name.Contains("/obj/", StringComparison.Ordinal) && !name.Contains("/bin/", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).Select(Read),
        Read("tests/README.md"), Read("tests/simulation/Events/README.md"),
    ];

    internal bool IsForDevelopers => Name != "README.md" && !Name.StartsWith("docs/", StringComparison.Ordinal);

    internal bool IsGenerated => Text.Contains("<!-- Generated from the code.", StringComparison.Ordinal);

    internal bool IsGuide => Name.StartsWith("docs/guide/", StringComparison.Ordinal);

    internal IEnumerable<FencedBlock> Blocks => Fence().Matches(Text).Select(block => new FencedBlock(
        block.Groups["language"].Value, block.Groups["text"].Value, Text[..block.Index].TrimEnd().Split("\n\n")[^1]));

    /// <summary>Indented lines and those of shell blocks, without comments, a command on several lines as one; and code spans.</summary>
    internal IEnumerable<string> Code()
    {
        var lines = Lines(Fence().Replace(Text, "")).ToLookup(line => line.StartsWith("    ", StringComparison.Ordinal));
        return
        [
            .. lines[true].Concat(Blocks.Where(block => block.Language == "sh").SelectMany(block => Lines(block.Text)))
                .Select(line => Comment().Replace(line, "")),
            .. Span().Matches(string.Join(' ', lines[false])).Select(span => span.Groups["code"].Value),
        ];

        static string[] Lines(string text) => text.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n');
    }

    /// <summary>The headings, as the names by which links reach them.</summary>
    internal IEnumerable<string> Anchors() => Fence().Replace(Text, "").Split('\n').Where(line => line.StartsWith('#')).Select(line =>
        string.Concat(line.TrimStart('#').Trim().ToLowerInvariant().Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
            .Replace(' ', '-'));

    private static DocumentPage Read(string name) => new(name, File.ReadAllText(Checkout.At(name)));

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>.*?)^```$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();

    [GeneratedRegex("`(?<code>[^`]+)`", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Span();

    [GeneratedRegex(@"(^|\s)#\s.*$", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Comment();
}
