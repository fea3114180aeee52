using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>Reports the steps of one stage. As with BuildKit, only instructions that can make a layer are steps.</summary>
/// <param name="title">The platform and the stage's name, as far as there are several.</param>
/// <param name="platform">Distinguishes the steps for different platforms.</param>
internal sealed class StepLog(IProgress<BuildEvent> to, Stage stage, string title, string platform)
{
    private static readonly HashSet<string> shown = new(StringComparer.Ordinal) { "FROM", "RUN", "COPY", "ADD", "WORKDIR" };

    private readonly int total = stage.Steps.Count(s => shown.Contains(s.Keyword)) + 1;
    private int number;
    private string? current;
    private bool isCached;

    internal void Begin(Instruction instruction)
    {
        if (!shown.Contains(instruction.Keyword))
            return;
        current = $"{platform}{stage.Index}:{++number}";
        isCached = false;
        to.Report(new StepBegan(current, $"[{title}{number}/{total}] {instruction.Text}"));
    }

    internal void Output(BuildStream stream, string text)
    {
        if (current is not null)
            to.Report(new StepOutput(current, stream, text));
    }

    internal void UseCache() => isCached = true;

    internal void End(string? error = null, Instruction? failed = null)
    {
        if (current is not null)
            to.Report(new StepEnded(current)
            {
                IsCached = isCached, Error = error, Lines = failed is null ? null : (failed.Line, failed.LastLine),
            });
        current = null;
    }
}
