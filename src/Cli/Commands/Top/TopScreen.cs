using System.Collections.Immutable;
using System.Text;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Top;

/// <summary>Owns the terminal until it is disposed: shows full screens, and restores the former content at the end.</summary>
internal sealed class TopScreen : IAsyncDisposable
{
    private readonly Shell shell;
    private readonly RawTerminal keys;
    private readonly bool hasColours;
    private ImmutableArray<string> drawn = [];

    internal TopScreen(Shell shell)
    {
        (this.shell, keys) = (shell, new(shell));
        hasColours = shell.Screen is { HasColours: true };
        // xterm: the alternate screen, no cursor, no wrapping of long lines.
        shell.Out.Raw.Write("\e[?1049h\e[?25l\e[?7l\e[2J");
    }

    /// <summary>Draws the lines that differ from those on the screen.</summary>
    /// <param name="afresh">The terminal has another size, so all lines are drawn.</param>
    internal async Task ShowAsync(ImmutableArray<TopLine> lines, bool afresh)
    {
        var painted = lines.Select(Paint).ToImmutableArray();
        var text = new StringBuilder(afresh ? "\e[2J" : "");
        for (var i = 0; i < painted.Length; i++)
        {
            if (afresh || i >= drawn.Length || drawn[i] != painted[i])
                text.Append($"\e[{i + 1};1H\e[K{painted[i]}"); // erased first: after a full line the cursor is still on its last character
        }

        drawn = painted;
        await shell.Out.Raw.WriteAsync(text);
        await shell.Out.FlushAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await shell.Out.Raw.WriteAsync("\e[?7h\e[?25h\e[?1049l");
        await shell.Out.FlushAsync();
        keys.Dispose();
    }

    private string Paint(TopLine line)
    {
        var text = new StringBuilder();
        foreach (var segment in line.Segments)
        {
            var colour = hasColours && Screen.ColourCode(segment.Severity) is { } code ? $";{code}" : "";
            text.Append($"\e[0{(segment.IsBold ? ";1" : "")}{(line.IsSelected ? ";7" : "")}{colour}m{segment.Text}");
        }

        return text.Append("\e[0m").ToString();
    }
}
