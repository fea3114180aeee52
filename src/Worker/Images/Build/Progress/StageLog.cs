using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>Reports the steps of a stage: as text, and as events for clients that show each step by itself.</summary>
internal sealed class StageLog(BuildLog.Part part, int before, int total, StepLog? steps = null)
{
    private int step = before;

    internal void Announce(Instruction instruction)
    {
        Write($"Step {++step}/{total} : {instruction.Text}\n");
        steps?.Begin(instruction);
    }

    internal void Write(string text) => part.Write(text);

    internal void Output(BuildStream stream, string text)
    {
        part.Write(text);
        steps?.Output(stream, text);
    }

    internal void UseCache()
    {
        Write(" ---> Using cache\n");
        steps?.UseCache();
    }

    internal void End(string? error = null, Instruction? failed = null) => steps?.End(error, failed);
}
