using Orchestrator.Cli.Client;
using Orchestrator.Shared.Hosting;
using Polly;

namespace Orchestrator.Cli.Commands;

/// <summary>Waits for a daemon that was started in the background.</summary>
/// <param name="name">The subject of error messages, such as <c>host1: the daemon</c>.</param>
/// <param name="isAlive">Whether its process still runs.</param>
/// <param name="log">The path of its log.</param>
internal sealed class DaemonStartWaiter(string name, Func<bool> isAlive, string log, TimeProvider time)
{
    /// <summary>A daemon starts in a second, but not on a host that is busy with something else.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Waits until the daemon answers.</summary>
    /// <exception cref="CommandException">The daemon ended, or did not answer in time. The message contains the end of its log.</exception>
    internal async Task WaitUntilReadyAsync(EngineClient client, CancellationToken stop)
    {
        var untilReady = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new()
            {
                ShouldHandle = new PredicateBuilder().Handle<EngineUnreachableException>(_ => isAlive()),
                MaxRetryAttempts = int.MaxValue,
                Delay = TimeSpan.FromMilliseconds(20),
            })
            .Build();
        // A daemon that starts accepts connections before it answers on them.
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            await untilReady.ExecuteAsync(async token => await client.SendAsync(HttpMethod.Get, "/_ping", token), deadline.Token);
        }
        catch (Exception e) when (e is EngineUnreachableException || (e is OperationCanceledException && !stop.IsCancellationRequested))
        {
            var how = isAlive() ? $"did not answer within {Timeout.TotalSeconds:F0} s" : "exited before it answered";
            throw new CommandException($"{name} {how}. The end of its log, {log}:\n{Tail(log)}");
        }
    }

    /// <summary>The last lines of a daemon's log.</summary>
    internal static string Tail(string log) => File.Exists(log) ? string.Join('\n', File.ReadLines(log).TakeLast(15)) : "(empty)";
}
