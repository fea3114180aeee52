using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>A type that needs many files, or one long file, is two types.</summary>
public sealed partial class FileTests
{
    private const int MaxFiles = 3;

    private const int MaxLines = 400;

    private const int MaxColumns = 140;

    [Fact]
    public void No_type_spans_more_than_three_files() => Assert.Empty(
        from source in Checkout.Sources()
        let text = File.ReadAllText(source)
        from Match type in PartialType().Matches(text)
        group source by $"{Namespace().Match(text).Groups["name"].Value}.{type.Groups["name"].Value}" into parts
        where parts.Distinct(StringComparer.Ordinal).Count() > MaxFiles
        select $"{parts.Key}: {parts.Count()} files");

    [Fact]
    public void No_file_is_longer_than_400_lines() =>
        Assert.DoesNotContain(Checkout.Sources(), source => File.ReadLines(source).Count() > MaxLines);

    /// <summary>A search finds a sentence only if it is whole.</summary>
    [Fact]
    public void Only_a_line_with_a_text_is_wider_than_the_editors_140_columns() => Assert.Empty(
        from source in Checkout.Sources()
        from line in Quoted().Replace(File.ReadAllText(source), "").Split('\n')
        where line.Length > MaxColumns && !line.Contains('"', StringComparison.Ordinal)
        select $"{Path.GetFileName(source)}: {line.Trim()}");

    [Fact]
    public void Private_fields_have_no_underscore() => Assert.Empty(
        from source in Checkout.Sources()
        from Match field in Underscored().Matches(File.ReadAllText(source))
        select $"{Path.GetFileName(source)}: {field.Groups["name"].Value}");

    [GeneratedRegex(@"^[\w ]*\bpartial (class|record|struct|interface) (?<name>\w+)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex PartialType();

    [GeneratedRegex(@"^ +private [^=;(]*\b(?<name>_[a-z]\w*)( = .*|;)$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex Underscored();

    [GeneratedRegex("\"\"\".*?\"\"\"", RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex Quoted();

    [GeneratedRegex(@"^namespace (?<name>[\w.]+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex Namespace();
}
