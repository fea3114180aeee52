using System.Text;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>The table of <c>top</c>: columns at least 20 wide, as docker's.</summary>
internal static class TopText
{
    private const int MinWidth = 20;
    private const int Gap = 3;

    internal static string Write(ContainerTopReply reply, Screen? screen)
    {
        IReadOnlyList<string>[] lines = [reply.Titles, .. reply.Processes.Select(p => p.Select(ControlCharacters.Escape).ToList())];
        if (screen is not null)
            return TerminalTable.Render(
                lines, screen, ["C", "TTY", "STIME", "PPID"], note: reply.Titles is [_, .., var last] ? last : null);
        int[] widths = [.. reply.Titles.Select((_, i) => Math.Max(MinWidth, lines.Max(l => l.Count > i ? l[i].Length + Gap : 0)))];
        var text = new StringBuilder();
        foreach (var line in lines)
            text.AppendJoin("", line.Select((cell, i) => i < line.Count - 1 ? cell.PadRight(widths[i]) : cell)).Append('\n');
        return text.ToString();
    }
}
