using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>Names and summaries use the field's terms, and one name means one type.</summary>
public sealed partial class VocabularyTests
{
    /// <summary>Each line is a retired word, a colon, and the terms to use.</summary>
    private static readonly Dictionary<string, string> Retired = File.ReadLines(Checkout.At("tests/unit/Architecture/retired-words.txt"))
        .Where(line => !line.StartsWith('#')).Select(line => line.Split(": "))
        .SelectMany(line => line[0].Split(' ').Select(word => (word, line[1]))).ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Names in which a retired word is the field's own term.</summary>
    private static readonly string[] Exceptions =
        ["Answer" /* a section of a DNS message */, "answerCount", "HasAuthorityAnswer", "Apart" /* a key of stack files */, "apart"];

    private static readonly (string Path, string Text)[] Sources =
    [
        .. Checkout.Sources("src").Concat(Checkout.Sources("tests"))
            .Select(file => (Path.GetRelativePath(Checkout.At(""), file), File.ReadAllText(file))),
    ];

    [Fact]
    public void No_identifier_or_path_has_a_retired_word() => Assert.Equal("", string.Join('\n',
        from source in Sources
        from problem in FindRetired($"{source.Path} {source.Text}")
        select $"{source.Path}: {problem}"));

    [Theory]
    [InlineData("var patience = 1;", "patience: use Timeout")]
    [InlineData("const int MostBytes = 1;", "MostBytes: use Max")]
    [InlineData("static Slot Of(int n)", "Of: use Parse, Create, From or Build")]
    [InlineData("class LeaderRooms;", "LeaderRooms: use Reconciler, Capacity, FreeSpace or Module")]
    [InlineData("Call(\"patience\"); // a room", "")]
    [InlineData("void At_most_one_answer_arrives() => Bookmark(OutOf, actor.Tell);", "")]
    public void Only_whole_words_in_code_are_refused(string code, string problems) =>
        Assert.Equal(problems, string.Join('\n', FindRetired(code)));

    [Fact]
    public void No_summary_begins_with_a_question_word() => Assert.Equal("", string.Join('\n',
        from source in Sources
        from Match summary in QuestionSummary().Matches(source.Text)
        select $"{source.Path}: begin with the thing's term: {summary.Groups["text"].Value}"));

    [Fact]
    public void No_two_types_of_the_product_have_one_name() => Assert.Equal("", string.Join('\n',
        from type in OwnTypes.All
        where type is { IsNested: false, Namespace: not null } && type.Namespace.StartsWith("Orchestrator.", StringComparison.Ordinal)
            && !type.Namespace.EndsWith(".Messages", StringComparison.Ordinal) // generated from the protocols of BuildKit and OTLP
        group type.FullName by type.Name into same
        where same.Skip(1).Any()
        select string.Join(", ", same)));

    /// <summary>The names of tests are English sentences, in which these words have their ordinary meaning.</summary>
    private static IEnumerable<string> FindRetired(string code) =>
        from name in Identifier().Matches(CommentOrText().Replace(code, " ")).Select(name => name.Value).Distinct()
        where name.AsSpan().Count('_') < 2 && !Exceptions.Contains(name)
        from word in Word().Matches(name).Select(word => word.Value).Append($"={name}").Append($"^{Word().Match(name).Value}")
        where Retired.ContainsKey(word) && (word[0] != '=' || char.IsUpper(word[1]))
        select $"{name}: use {Retired[word]}";

    [GeneratedRegex("""//.*|/\*.*?\*/|"{3}(?s:.*?)"{3}|@"([^"]|"")*"|"(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])'""", RegexOptions.ExplicitCapture)]
    private static partial Regex CommentOrText();

    /// <summary>A name after a dot is declared elsewhere, perhaps by a library.</summary>
    [GeneratedRegex(@"(?<![.\w])[A-Za-z_]\w*")]
    private static partial Regex Identifier();

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z]+")]
    private static partial Regex Word();

    [GeneratedRegex(
        @"<summary>(\s*///)?\s*(?<text>(What|Who|Whom|Whose|Whoever|How|Where|Which|Why|When) .*)", RegexOptions.ExplicitCapture)]
    private static partial Regex QuestionSummary();
}
