using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.Builds;

/// <summary>Asks a Git server for the newest commit of a branch, for a limited time.</summary>
internal static class BranchHead
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <param name="source"><c>URL#BRANCH:FOLDER</c></param>
    /// <exception cref="ImageException">The branch cannot be read.</exception>
    internal static async Task<string> FindAsync(
        Func<string, CancellationToken, Task<string>> ask, string source, TimeProvider time, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, time, stop);
        try
        {
            return await ask(source, deadline.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw ImageException.Invalid($"the Git server did not answer within {Timeout.TotalSeconds} s");
        }
    }
}
