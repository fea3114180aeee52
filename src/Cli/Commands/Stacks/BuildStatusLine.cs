using System.Text;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// Shows the output of a deploy's build on a terminal as one line, which has the present step and its newest output. Warnings stay above
/// that line. The error of a failed step has the end of its output, so none of it is kept here.
/// </summary>
internal sealed class BuildStatusLine(TextWriter terminal, Screen screen, string image) : TextWriter
{
    private const string Arrow = " ---> ";
    private const int MaxPartLength = 1000;

    /// <summary>ECMA-48: EL clears the line.</summary>
    private const string ClearLine = "\r\e[K";

    private string step = "";
    private string unfinished = "";
    private bool isRunning;
    private bool makesLayer;
    private int layerSteps;
    private int cachedSteps;

    public override Encoding Encoding => terminal.Encoding;

    public override void Write(char value) => Write(new string(value, 1));

    public override void Write(string? value)
    {
        // A step's output may lack its last line end, and the daemon's own lines begin a message.
        var isDaemons = value is not null && (value.StartsWith(Arrow, StringComparison.Ordinal) || IsStep(value));
        var lines = (isDaemons ? value! : unfinished + value).Split('\n', '\r');
        foreach (var line in lines[..^1])
            Take(line);
        unfinished = lines[^1].Length > MaxPartLength ? "" : lines[^1];
    }

    public override Task WriteAsync(string? value)
    {
        Write(value);
        return Task.CompletedTask;
    }

    /// <summary>Takes a status, such as that of a base image's pull.</summary>
    public override Task WriteLineAsync(string? value)
    {
        Draw(value ?? "");
        return Task.CompletedTask;
    }

    public override void Flush() => terminal.Flush();

    public override Task FlushAsync(CancellationToken cancellationToken) => terminal.FlushAsync(cancellationToken);

    internal void Begin() => Draw("");

    internal void Succeed() =>
        End("✔", Severity.Good, cachedSteps == layerSteps ? "cached" : $"built ({cachedSteps} of {layerSteps} steps cached)");

    internal void Fail() => End("✘", Severity.Bad, "failed");

    private static bool IsStep(string line) => line.StartsWith("Step ", StringComparison.Ordinal) && line.Split(' ') is [_, _, ":", _, ..];

    private void Take(string line)
    {
        if (IsStep(line))
            BeginStep(line);
        else if (line.StartsWith(Arrow, StringComparison.Ordinal))
            TakeResult(line[Arrow.Length..]);
        else if (!isRunning && line.StartsWith("[Warning]", StringComparison.Ordinal))
            terminal.Write($"{ClearLine}{DisplayText.Clean(line)}\n");
        else if (!string.IsNullOrWhiteSpace(line))
            Draw(line);
    }

    private void BeginStep(string line)
    {
        (step, isRunning) = (line["Step ".Length..].Replace(" : ", " ", StringComparison.Ordinal), false);
        Draw("");
        // The other instructions only change the image's settings.
        makesLayer = line.Split(' ')[3].ToUpperInvariant() is "RUN" or "COPY" or "ADD";
        layerSteps += makesLayer ? 1 : 0;
    }

    private void TakeResult(string result)
    {
        isRunning = result.StartsWith("Running in ", StringComparison.Ordinal);
        if (makesLayer && result == "Using cache")
            cachedSteps++;
    }

    /// <summary>A wrapped line could not be cleared, so it is cut.</summary>
    private void Draw(string output)
    {
        var command = output.Length > 0 ? DisplayText.Shorten(DisplayText.Clean(step), screen.Columns / 3) : step;
        var line = DisplayText.Clean($"… Image {image}: {command}  {output}");
        terminal.Write(ClearLine + DisplayText.Fit(line, screen.Columns - 1).TrimEnd());
    }

    private void End(string mark, Severity severity, string result)
    {
        var line = DisplayText.Clean($"{mark} Image {image}: {result}");
        terminal.Write($"{ClearLine}{screen.Paint(line, severity)}\n");
        terminal.Flush();
    }
}
