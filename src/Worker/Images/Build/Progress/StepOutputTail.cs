using System.Text;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>The end of a command's output, for the error message.</summary>
internal sealed class StepOutputTail
{
    private const int MaxLength = 64_000;
    private const int MaxShownLength = 4000;

    private readonly StringBuilder text = new();

    internal string Text
    {
        get
        {
            var lines = text.ToString().TrimEnd('\n').Split('\n');
            var shown = string.Join('\n', LogExcerpt.Select([.. lines.TakeLast(LogExcerpt.MaxRead)]));
            return shown.Length > MaxShownLength ? $"…{shown[^MaxShownLength..]}" : shown;
        }
    }

    internal void Add(string more)
    {
        text.Append(more);
        if (text.Length > MaxLength)
            text.Remove(0, text.Length - (MaxLength / 2));
    }
}
