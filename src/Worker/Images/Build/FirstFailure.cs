using System.Runtime.ExceptionServices;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The first failure among the stages of a build: it cancels the others, and is the one that the client sees.</summary>
internal sealed class FirstFailure(CancellationToken stop) : IDisposable
{
    private readonly CancellationTokenSource ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private ExceptionDispatchInfo? failure;

    /// <summary>Cancelled after a failure.</summary>
    internal CancellationToken Ends => ends.Token;

    internal async Task AddAsync(Exception e)
    {
        if (Interlocked.CompareExchange(ref failure, ExceptionDispatchInfo.Capture(e), null) is null)
            await ends.CancelAsync();
    }

    /// <summary>Throws the failure, if there was one.</summary>
    internal void Throw() => failure?.Throw();

    public void Dispose() => ends.Dispose();
}
