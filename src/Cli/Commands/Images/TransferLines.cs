using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>Shows one line per layer on a terminal, and redraws it as the layer progresses.</summary>
internal sealed class TransferLines(TerminalWriter to)
{
    private const int BarLength = 40;

    private readonly List<string> layers = [];

    internal async Task ShowAsync(string layer, string status, long current, long total)
    {
        var at = layers.IndexOf(layer);
        if (at < 0)
        {
            at = layers.Count;
            layers.Add(layer);
            await to.WriteLineAsync();
        }

        // ECMA-48: CUU moves up, EL clears the line, CUD moves down. The cursor rests below the last layer.
        var up = layers.Count - at;
        await to.Raw.WriteAsync($"\e[{up}A\r\e[K{Cut(DisplayText.Clean($"{layer}: {status}{Bar(current, total)}"))}\e[{up}B\r");
    }

    /// <summary>Later output goes below these lines, which are not redrawn any longer.</summary>
    internal void End() => layers.Clear();

    private static string Bar(long current, long total)
    {
        if (total <= 0 || current >= total)
            return "";
        var done = (int)(BarLength * current / total);
        return $" [{new string('=', done)}>{new string(' ', BarLength - done)}] {Humanized.Size(current)}/{Humanized.Size(total)}";
    }

    /// <summary>Cuts lines at the terminal's width, because a wrapped line would break the count of lines to move up.</summary>
    private static string Cut(string line) =>
        line.Length < Math.Max(20, Console.WindowWidth) ? line : line[..(Math.Max(20, Console.WindowWidth) - 1)];
}
