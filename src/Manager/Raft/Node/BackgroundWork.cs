using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Raft.Node;

/// <summary>Runs slow work outside of the Raft loop. Its results come back as messages. So does a failure, which ends the loop.</summary>
/// <param name="stop">Cancelled when the loop ends.</param>
internal sealed class BackgroundWork(Mailbox<NodeMessage> inbox, CancellationToken stop)
{
    private readonly List<Task> running = [];

    internal CancellationToken Stop => stop;

    internal void Start(Func<Task> work) => running.Add(RunAsync(work));

    /// <summary>Does the work when <paramref name="before"/> has ended. The returned task completes with it, even if it fails.</summary>
    internal Task AfterAsync(Task before, Func<Task> work)
    {
        var run = RunAsync(async () =>
        {
            await before;
            await work();
        });
        running.Add(run);
        return run;
    }

    /// <summary>Sends the loop a message. Waits for space in its inbox.</summary>
    internal async Task PostAsync(NodeMessage message) => await inbox.SendAsync(message, stop);

    /// <summary>Sends the loop a message if there is space in its inbox.</summary>
    internal void TryPost(NodeMessage message) => inbox.TrySend(message);

    internal void ForgetCompleted() => running.RemoveAll(t => t.IsCompletedSuccessfully);

    /// <summary>Completes when all work has ended.</summary>
    internal Task EndedAsync() => Task.WhenAll(running);

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception failure)
        {
            await ReportAsync(failure);
        }
    }

    private async Task ReportAsync(Exception failure)
    {
        if (failure is OperationCanceledException && stop.IsCancellationRequested)
            return;
        try
        {
            await PostAsync(new NodeMessage.Failed(failure));
        }
        catch (OperationCanceledException)
        {
            // the loop has ended before the failure
        }
    }
}
