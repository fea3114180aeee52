using Orchestrator.Cli.Compose.Values;

namespace Orchestrator.Tests.Unit.Cli.Compose.Values;

public sealed class FileModeTests
{
    [Theory]
    [InlineData("0755", 0x1ED)]
    [InlineData("0o755", 0x1ED)]
    [InlineData("1777", 0x3FF)]
    public void Modes_are_octal(string text, int mode) => Assert.Equal((uint)mode, FileModeParser.Octal(text).Value);

    [Theory]
    [InlineData("0440", 0x120)]
    [InlineData("288", 288)]
    [InlineData("256", 256)]
    [InlineData("320", 320)]
    [InlineData("360", 360)]
    [InlineData("365", 365)]
    [InlineData("416", 416)]
    [InlineData("420", 420)]
    [InlineData("432", 432)]
    public void The_mode_of_a_secret_may_be_decimal_as_docker_prints_it(string text, int mode) =>
        Assert.Equal((uint)mode, FileModeParser.OctalOrDecimal(text).Value);

    [Theory]
    [InlineData("400")]
    [InlineData("440")]
    [InlineData("444")]
    [InlineData("500")]
    [InlineData("600")]
    [InlineData("644")]
    [InlineData("999")]
    [InlineData("")]
    public void An_ambiguous_or_invalid_mode_is_refused(string text) => Assert.NotNull(FileModeParser.OctalOrDecimal(text).Error);
}
