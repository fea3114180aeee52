using System.Text.Json;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Shared.Model;

public sealed class ControlCharactersTests
{
    [Theory]
    [InlineData("a\e[2Jb\a", @"a\u001b[2Jb\u0007", @"a\u001b[2Jb\u0007")]
    [InlineData("\u009b2J\u007f\u0085", @"\u009b2J\u007f\u0085", @"\u009b2J\u007f\u0085")]
    [InlineData("a\u202eb\u2066c\u2028", @"a\u202eb\u2066c\u2028", @"a\u202eb\u2066c\u2028")]
    [InlineData("a\tb\r\nc\n", @"a\tb\r\nc\n", "a\tb\r\nc\n")]
    [InlineData("old\rnew\r", @"old\rnew\r", @"old\rnew\r")]
    [InlineData("größe 日本 👩\u200d💻 C:\\n", "größe 日本 👩\u200d💻 C:\\n", "größe 日本 👩\u200d💻 C:\\n")]
    public void Control_characters_are_shown_and_other_text_stays(string text, string oneLine, string lines)
    {
        Assert.Equal((oneLine, lines), (ControlCharacters.Escape(text), ControlCharacters.EscapeKeepingLines(text)));
        Assert.Equal(oneLine, ControlCharacters.Escape(oneLine));
    }

    [Fact]
    public void Escaped_JSON_keeps_its_meaning()
    {
        const string text = "a\u202e\u009b\u007f";
        using var json = JsonDocument.Parse(ControlCharacters.EscapeKeepingLines($"\"{text}\"\n"));
        Assert.Equal(text, json.RootElement.GetString());
    }
}
