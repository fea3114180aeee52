using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Raft;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Leadership;

/// <summary>Runs the leader's loops for as long as this manager leads, and ends them before it can lead again.</summary>
/// <param name="loops">The loops by name. One that fails is started again after a pause, while the others go on.</param>
internal sealed class LeaderLoops(
    IProposer proposer, IReadOnlyList<(string Name, Func<CancellationToken, Task> Run)> loops, TimeProvider time, ILogger log)
{
    private readonly LoopWork loopWork = new("leader", time, log);

    /// <summary>Gets the begin and the end of each term. A manager logs them once, however many sets of loops it runs.</summary>
    internal ILogger TermLog { get; init; } = NullLogger.Instance;

    internal async Task RunAsync(CancellationToken stop)
    {
        CancellationTokenSource? term = null;
        var work = Task.CompletedTask;
        try
        {
            using var watch = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var statuses = proposer.WatchLeadershipAsync(watch.Token).GetAsyncEnumerator(watch.Token);
            var next = statuses.MoveNextAsync().AsTask();
            try
            {
                while (true)
                {
                    if (term is not null)
                        await Task.WhenAny(next, work);
                    if (work.IsFaulted)
                        await work; // throws: the process has to end
                    if (!await next)
                        return;
                    var status = statuses.Current;
                    if (status.IsLeader && term is null)
                    {
                        TermLog.Leads(status.Term);
                        term = CancellationTokenSource.CreateLinkedTokenSource(stop);
                        work = RunTermAsync(term.Token);
                    }
                    else if (!status.IsLeader && term is not null)
                    {
                        TermLog.LeadsNoMore(status.Term);
                        await EndAsync(term, work);
                        term = null;
                    }

                    next = statuses.MoveNextAsync().AsTask();
                }
            }
            finally
            {
                // An iterator can't be disposed while it moves.
                watch.Cancel();
                await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                await statuses.DisposeAsync();
            }
        }
        finally
        {
            if (term is not null)
                await EndAsync(term, work);
        }
    }

    private async Task RunTermAsync(CancellationToken stop)
    {
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var running = loops.Select(loop => loopWork.UntilDoneAsync(loop.Name, () => loop.Run(both.Token), both.Token)).ToList();
        await Task.WhenAny(running);
        both.Cancel(); // all loops were stopped, or the process has to end
        await Task.WhenAll(running);
    }

    private static async Task EndAsync(CancellationTokenSource term, Task work)
    {
        term.Cancel();
        try
        {
            await work;
        }
        catch (OperationCanceledException)
        {
            // The loops end this way.
        }
        finally
        {
            term.Dispose();
        }
    }
}
