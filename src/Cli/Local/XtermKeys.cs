namespace Orchestrator.Cli.Local;

/// <summary>Translates the key events of Windows' console into the text that xterm sends for those keys.</summary>
internal static class XtermKeys
{
    /// <summary>Empty for a key that sends nothing.</summary>
    internal static string Encode(ConsoleKeyInfo key)
    {
        var (shift, alt, control) = (Has(ConsoleModifiers.Shift), Has(ConsoleModifiers.Alt), Has(ConsoleModifiers.Control));
        var modifier = 1 + (shift ? 1 : 0) + (alt ? 2 : 0) + (control ? 4 : 0);
        return key.Key switch
        {
            ConsoleKey.UpArrow => Letter('[', 'A'),
            ConsoleKey.DownArrow => Letter('[', 'B'),
            ConsoleKey.RightArrow => Letter('[', 'C'),
            ConsoleKey.LeftArrow => Letter('[', 'D'),
            ConsoleKey.Home => Letter('[', 'H'),
            ConsoleKey.End => Letter('[', 'F'),
            ConsoleKey.Insert => Number(2),
            ConsoleKey.Delete => Number(3),
            ConsoleKey.PageUp => Number(5),
            ConsoleKey.PageDown => Number(6),
            >= ConsoleKey.F1 and <= ConsoleKey.F4 => Letter('O', (char)('P' + (key.Key - ConsoleKey.F1))),
            >= ConsoleKey.F5 and <= ConsoleKey.F12 => Number(((int[])[15, 17, 18, 19, 20, 21, 23, 24])[key.Key - ConsoleKey.F5]),
            ConsoleKey.Backspace => alt ? "\e\x7f" : control ? "\b" : "\x7f",
            ConsoleKey.Tab when shift => "\e[Z",
            ConsoleKey.Spacebar when control && !alt => "\0",
            _ when key.KeyChar == '\0' => "",
            // Windows reports AltGr as Ctrl with Alt.
            _ => alt && !control ? $"\e{key.KeyChar}" : $"{key.KeyChar}",
        };

        bool Has(ConsoleModifiers wanted) => key.Modifiers.HasFlag(wanted);

        string Letter(char introducer, char letter) => modifier == 1 ? $"\e{introducer}{letter}" : $"\e[1;{modifier}{letter}";

        string Number(int number) => modifier == 1 ? $"\e[{number}~" : $"\e[{number};{modifier}~";
    }
}
