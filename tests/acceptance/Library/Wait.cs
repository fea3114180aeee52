using System.Net.Sockets;
using Xunit.Sdk;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Waits for claims about a lab.</summary>
internal static class Wait
{
    /// <summary>One step can be a rolling update, or span several runs of a schedule.</summary>
    internal static TimeSpan Timeout { get; } = 3 * TestTimeout.Default;

    /// <summary>Repeats assertions, commands and requests until all pass. At the timeout it reports the last failure.</summary>
    internal static Task UntilAsync(Func<Task> claim, TimeSpan? limit = null) =>
        Shell.EventuallyAsync("a claim", () => FailureAsync(claim), failure => failure is null, limit ?? Timeout);

    /// <summary>Only for a period that the product measures, or in which something must not happen.</summary>
    internal static Task SecondsAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System);

    /// <summary>The failure of an assertion, a command or a request; null if there was none.</summary>
    internal static async Task<Exception?> FailureAsync(Func<Task> attempt)
    {
        try
        {
            await attempt();
            return null;
        }
        catch (Exception failure) when (failure is XunitException or InvalidOperationException or HttpRequestException or IOException
            or SocketException or OperationCanceledException)
        {
            return failure;
        }
    }
}
