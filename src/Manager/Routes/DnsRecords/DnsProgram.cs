using Orchestrator.Shared.Hosting;

namespace Orchestrator.Manager.Routes.DnsRecords;

/// <summary>Runs a program that changes DNS: lexicon, or a hook.</summary>
internal static class DnsProgram
{
    /// <summary>A hook returns when the record is visible, which some providers take minutes for.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private const int MaxErrorLength = 300;

    /// <summary>Returns its output, if that is kept.</summary>
    /// <param name="redact">Removes credentials from the program's standard error.</param>
    /// <exception cref="DnsException">It could not be run, or has failed.</exception>
    internal static async Task<string> RunAsync(
        ChildProcess program, string subject, Func<string, string> redact, TimeProvider time, CancellationToken stop)
    {
        try
        {
            var exit = await program.RunAsync(Timeout, time, stop);
            var reason = redact(exit.Errors).Trim().Split('\n')[^1];
            if (exit.IsTimedOut)
                throw new DnsException($"{subject} has not ended within {Timeout.TotalMinutes:0} minutes");
            if (exit.Code == 0)
                return exit.Output;
            throw new DnsException($"{subject} has failed with exit code {exit.Code}{(reason.Length > 0 ? ": " : "")}"
                + reason[..Math.Min(reason.Length, MaxErrorLength)]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new DnsException($"{subject} cannot be started: {failure.Message}", failure);
        }
    }
}
