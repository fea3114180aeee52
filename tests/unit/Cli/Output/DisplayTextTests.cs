using Orchestrator.Cli.Output;

namespace Orchestrator.Tests.Unit.Cli.Output;

public sealed class DisplayTextTests
{
    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("red \e[31m, title \e]0;x\a", "red ·[31m, title ·]0;x·")]
    [InlineData("two\r\nlines\tand a tab", "two lines and a tab")]
    [InlineData("eight-bit \u009b31m", "eight-bit ·31m")]
    [InlineData("turned \u202eround", "turned ·round")]
    [InlineData("日本 é 🙂", "日本 é 🙂")]
    public void Nothing_is_left_that_a_terminal_obeys(string text, string clean) => Assert.Equal(clean, DisplayText.Clean(text));

    [Theory]
    [InlineData("web", 5, "web  ")]
    [InlineData("shop_web", 5, "shop…")]
    [InlineData("日本語", 6, "日本語")]
    [InlineData("日本語", 5, "日本…")]
    [InlineData("日本語", 4, "日… ")]
    [InlineData("e\u0301t\u00e9", 3, "e\u0301t\u00e9")]
    [InlineData("web", 1, "…")]
    [InlineData("web", 0, "")]
    public void Text_takes_exactly_the_columns_that_it_gets(string text, int columns, string fitted)
    {
        Assert.Equal(fitted, DisplayText.Fit(text, columns));
        Assert.Equal(columns, DisplayText.Width(fitted));
    }

    [Theory]
    [InlineData("✅")]
    [InlineData("❌")]
    [InlineData("⭐")]
    [InlineData("⌛")]
    [InlineData("🟢")]
    [InlineData("🆗")]
    public void An_emoji_takes_two_columns(string emoji)
    {
        Assert.Equal(2, DisplayText.Width(emoji));
        Assert.Equal(emoji + "… ", DisplayText.Fit(emoji + emoji + emoji, 4));
    }
}
