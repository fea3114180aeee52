using System.Text;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>The keys that the <c>top</c> command distinguishes; <c>Letter</c> stands for any typed character.</summary>
internal enum KeyName
{
    Letter,
    Up,
    Down,
    PageUp,
    PageDown,
    Home,
    End,
    Enter,
    Escape,
    Tab,
    BackTab,
    Erase,
    Interrupt,
}

/// <summary>A key as a terminal sends it.</summary>
/// <param name="Text">The character of a letter.</param>
internal readonly record struct TopKey(KeyName Name, string Text = "")
{
    /// <summary>Reads what one read of the terminal returned. Sequences of keys without a meaning here are skipped.</summary>
    internal static IEnumerable<TopKey> Read(ReadOnlyMemory<byte> typed)
    {
        var text = Encoding.UTF8.GetString(typed.Span);
        for (var at = 0; at < text.Length;)
        {
            if (text[at] == '\e' && at + 1 < text.Length && text[at + 1] is '[' or 'O')
            {
                // ECMA-48: parameters and intermediates end with a byte from @ to ~.
                var end = at + 2;
                while (end < text.Length && text[end] is < '@' or > '~')
                    end++;
                if (FromSequence(text[(at + 2)..Math.Min(end + 1, text.Length)]) is { } name)
                    yield return new(name);
                at = end + 1;
                continue;
            }

            var rune = Rune.GetRuneAt(text, at);
            at += rune.Utf16SequenceLength;
            if (FromControl(rune.Value) is { } control)
                yield return new(control);
            else if (!Rune.IsControl(rune))
                yield return new(KeyName.Letter, rune.ToString());
        }
    }

    private static KeyName? FromSequence(string sequence) => sequence switch
    {
        "A" => KeyName.Up,
        "B" => KeyName.Down,
        "H" or "1~" or "7~" => KeyName.Home,
        "F" or "4~" or "8~" => KeyName.End,
        "5~" => KeyName.PageUp,
        "6~" => KeyName.PageDown,
        "Z" => KeyName.BackTab,
        _ => null,
    };

    private static KeyName? FromControl(int code) => code switch
    {
        3 or 4 => KeyName.Interrupt, // Ctrl-C, Ctrl-D
        8 or 127 => KeyName.Erase,
        9 => KeyName.Tab,
        10 or 13 => KeyName.Enter,
        27 => KeyName.Escape,
        _ => null,
    };
}
