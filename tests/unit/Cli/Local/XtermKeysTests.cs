using Orchestrator.Cli.Local;

namespace Orchestrator.Tests.Unit.Cli.Local;

public sealed class XtermKeysTests
{
    private const ConsoleModifiers None = ConsoleModifiers.None, Control = ConsoleModifiers.Control, Alt = ConsoleModifiers.Alt;

    [Theory]
    [InlineData('a', ConsoleKey.A, None, "a")]
    [InlineData('\r', ConsoleKey.Enter, None, "\r")]
    [InlineData('\u0003', ConsoleKey.C, Control, "\u0003")]
    [InlineData('\b', ConsoleKey.Backspace, None, "\u007f")]
    [InlineData('\0', ConsoleKey.UpArrow, None, "\e[A")]
    [InlineData('\0', ConsoleKey.LeftArrow, Control, "\e[1;5D")]
    [InlineData('\0', ConsoleKey.Delete, None, "\e[3~")]
    [InlineData('\0', ConsoleKey.F1, None, "\eOP")]
    [InlineData('\0', ConsoleKey.F12, None, "\e[24~")]
    [InlineData('\t', ConsoleKey.Tab, ConsoleModifiers.Shift, "\e[Z")]
    [InlineData('b', ConsoleKey.B, Alt, "\eb")]
    [InlineData('@', ConsoleKey.Q, Control | Alt, "@")]
    [InlineData('\0', ConsoleKey.VolumeUp, None, "")]
    public void A_key_of_the_Windows_console_sends_what_it_sends_in_xterm(char text, ConsoleKey key, ConsoleModifiers with, string sent) =>
        Assert.Equal(
            sent, XtermKeys.Encode(new(text, key, with.HasFlag(ConsoleModifiers.Shift), with.HasFlag(Alt), with.HasFlag(Control))));
}
