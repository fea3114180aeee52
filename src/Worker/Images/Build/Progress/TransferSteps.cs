namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>Shows the progress of a push or pull as transfers of a step.</summary>
internal sealed class TransferSteps(IProgress<BuildEvent> events, string step) : IProgress<ProgressMessage>
{
    public void Report(ProgressMessage value)
    {
        if (value is { Id: { } id, ProgressDetail: { Total: > 0 } detail })
            events.Report(new StepTransfer(step, id, detail.Current, detail.Total));
    }
}
