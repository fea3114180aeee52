namespace Orchestrator.Worker.Images.Registry;

/// <summary>Reports the progress of one layer, at most ten times a second.</summary>
internal sealed class TransferProgress(IProgress<ProgressMessage> progress, string layer, TimeProvider time)
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private long last;

    internal void ReportStatus(string status) => progress.Report(ProgressMessage.State(status, layer));

    internal void ReportBytes(string status, long current, long total)
    {
        if (current < total && last != 0 && time.GetElapsedTime(last) < MinInterval)
            return;
        last = time.GetTimestamp();
        progress.Report(ProgressMessage.State(status, layer) with { ProgressDetail = new(current, total) });
    }
}
