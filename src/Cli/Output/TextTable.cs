using System.Text;

namespace Orchestrator.Cli.Output;

/// <summary>Tables in docker's layout: no lines between cells, columns at least 10 wide, three spaces between columns.</summary>
internal static class TextTable
{
    private const int MinWidth = 10;
    private const int Gap = 3;

    internal static string Render(IReadOnlyList<IReadOnlyList<string>> lines)
    {
        var columns = lines.Count == 0 ? 0 : lines.Max(l => l.Count);
        var widths = new int[columns];
        foreach (var line in lines)
        {
            for (var i = 0; i < line.Count - 1; i++)
                widths[i] = Math.Max(widths[i], Math.Max(MinWidth, line[i].Length + Gap));
        }
        var text = new StringBuilder();
        foreach (var line in lines)
        {
            for (var i = 0; i < line.Count; i++)
                text.Append(i == line.Count - 1 ? line[i] : line[i].PadRight(widths[i]));
            text.Append('\n');
        }
        return text.ToString();
    }
}
