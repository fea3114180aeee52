using System.Text;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Tests.Unit.Files;

/// <summary>Dockerfiles and ignore files as editors of other systems save them.</summary>
public sealed class BuildFileTests
{
    public static MatrixTheoryData<string, string> Forms() => new(["utf-8", "utf-16"], ["\n", "\r\n", "\r"]);

    [Theory]
    [MemberData(nameof(Forms))]
    public void A_file_with_a_byte_order_mark_is_read_with_every_line_end(string name, string end)
    {
        var encoding = Encoding.GetEncoding(name);
        string Saved(string text) => Read([.. encoding.GetPreamble(), .. encoding.GetBytes(text.ReplaceLineEndings(end))]);

        var file = DockerfileParser.Parse(Saved("# note\nFROM a\nENV CITY=\\\nZürich\nCOPY <<A /a\n# é\nA\n"));
        Assert.Empty(file.Problems);
        Assert.Equal(("CITY=Zürich", "# é\n"), (file.Instructions[1].Rest, file.Instructions[2].Documents[0].Content));
        var ignore = DockerIgnore.Parse(Saved("# note\nclé.pem\nsecret\n"));
        Assert.Equal((true, true, false), (ignore.Excludes("clé.pem"), ignore.Excludes("secret/a"), ignore.Excludes("other")));
    }

    [Fact]
    public void Another_encoding_is_refused_by_name() =>
        Assert.Matches("^file .* UTF-8", Assert.Throws<ImageException>(() => Read(Encoding.Latin1.GetBytes("ENV CITY=Zürich\n"))).Message);

    [Theory]
    [InlineData("a\n# note\rsecret\n")]
    [InlineData("a\u2028secret")]
    [InlineData("a\u0085secret")]
    [InlineData("a\n\ufeffsecret\n")]
    [InlineData("a\r\nsecret\u001a")]
    [InlineData("Icon[\r]\nsecret")]
    public void No_line_end_hides_an_ignore_pattern(string text) => Assert.True(DockerIgnore.Parse(text).Excludes("secret"));

    [Fact]
    public void A_carriage_return_among_line_feeds_is_text_unless_it_hides_an_instruction()
    {
        Assert.Equal("sed 's/\r//' a", DockerfileParser.Parse("FROM a\nRUN sed 's/\r//' a\n").Instructions[1].Rest);
        Assert.Equal(2, DockerfileParser.Parse("FROM a\rUSER b\n").Instructions.Length);
        Assert.Equal(
            "2:7: the line end CR stands before USER: save the file with LF or CRLF after every line",
            Problem("FROM a\n# note\rUSER nobody\n"));
    }

    [Fact]
    public void A_file_without_end_is_refused() =>
        Assert.Equal("file is longer than 16 MiB", Assert.Throws<ImageException>(() => BuildFile.Read("/dev/zero", "file")).Message);

    [Fact]
    public void A_pattern_with_thousands_of_stars_matches()
    {
        var ignore = DockerIgnore.Parse(string.Concat(Enumerable.Repeat("**/*a*", 5000))
            + "\n" + string.Concat(Enumerable.Repeat("**/", 5000)) + "b");
        Assert.Equal((false, true), (ignore.Excludes(new string('a', 200)), ignore.Excludes("a/a/b/c")));
    }

    [Fact]
    public void A_reversed_range_is_refused_by_name() =>
        Assert.Equal(".dockerignore: syntax error in pattern: [z-a]",
            Assert.Throws<ImageException>(() => DockerIgnore.Parse("[z-a]")).Message);

    private static string Read(byte[] bytes) => BuildFile.Read(new MemoryStream(bytes), "file");

    private static string Problem(string dockerfile) => Assert.Single(DockerfileParser.Parse(dockerfile).Problems).ToString();
}
