namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>The end of a command's output, for the error message.</summary>
internal sealed class StepOutputTail
{
    private const int MaxLines = 10;
    private const int MaxLength = 4000;

    private string text = "";

    internal string Text => string.Join('\n', text.TrimEnd('\n').Split('\n').TakeLast(MaxLines));

    internal void Add(string more)
    {
        text += more;
        if (text.Length > MaxLength)
            text = text[^(MaxLength / 2)..];
    }
}
