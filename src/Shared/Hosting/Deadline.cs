namespace Orchestrator.Shared.Hosting;

/// <summary>A token that is cancelled after a timeout, or with the caller's own token.</summary>
public sealed class Deadline : CancellationTokenSource
{
    private readonly CancellationToken stop;
    private readonly CancellationTokenRegistration link;

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken stop)
        : base(timeout, time) =>
        (this.stop, link) = (stop, stop.UnsafeRegister(static deadline => ((Deadline)deadline!).Cancel(), this));

    /// <summary>The time is over, and the caller still wants the result.</summary>
    public bool HasPassed => IsCancellationRequested && !stop.IsCancellationRequested;

    protected override void Dispose(bool disposing)
    {
        link.Dispose();
        base.Dispose(disposing);
    }
}
