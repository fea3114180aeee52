using System.Threading.Channels;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>Runs a scenario, and holds it at each checkpoint until the next one is asked for.</summary>
internal sealed class SteppedRun : IAsyncDisposable
{
    private readonly Channel<Checkpoint> reached = Channel.CreateBounded<Checkpoint>(1);
    private readonly Channel<bool> permits = Channel.CreateBounded<bool>(1);
    private readonly Task run;
    private bool isHeld;

    internal SteppedRun(ScenarioRun scenario) => run = RunAsync(scenario);

    /// <summary>Null if the scenario has ended.</summary>
    internal async Task<Checkpoint?> AdvanceAsync()
    {
        if (isHeld)
            await permits.Writer.WriteAsync(true);
        isHeld = await reached.Reader.WaitToReadAsync();
        return isHeld ? await reached.Reader.ReadAsync() : null;
    }

    /// <summary>Ends the scenario at its checkpoint, so that it removes its lab. Throws what the scenario has thrown.</summary>
    public async ValueTask DisposeAsync()
    {
        permits.Writer.Complete();
        await run;
    }

    private async Task RunAsync(ScenarioRun scenario)
    {
        try
        {
            await scenario(async checkpoint =>
            {
                await reached.Writer.WriteAsync(checkpoint);
                await permits.Reader.ReadAsync();
            });
        }
        catch (ChannelClosedException)
        {
            // The comparison has ended, because the other run has no further step.
        }
        finally
        {
            reached.Writer.Complete();
        }
    }
}
