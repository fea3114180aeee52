using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Containers;

/// <summary>
/// Completes the log of a container that has ended, writes the exit's state file, and then reports the exit. Used on the loop's thread.
/// </summary>
internal sealed class ContainerExitHandler(EventLoop loop, LoopWork work, ExitFeed exits, TimeProvider time, ILogger log)
{
    private const int UnknownExit = 255;

    /// <param name="status">Null: no shim was running to collect it.</param>
    internal void End(Container container, ChildStatus? status)
    {
        // The kernel reports the status only once, so no failure may prevent it from being reported here.
        var oomKills = 0L;
        Finish(container);
        work.Try($"reading the memory events of container {container.Id}", () => oomKills = container.Cgroup.OomKills());
        var exit = new ContainerExit
        {
            Id = container.Id,
            Pid = container.Pid,
            ExitCode = status?.ExitCode ?? UnknownExit,
            Signal = status is { Signal: > 0 } by ? by.Signal : null,
            OomKilled = oomKills > 0,
            OomKills = oomKills,
            ExitedAt = time.GetUtcNow(),
            Unknown = status is null,
        };
        try
        {
            container.StateFiles.Write(exit);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.ExitNotRecorded(error, container.Id); // the daemon still gets the exit, and stores it, too
        }
        log.Ended(exit.Id, exit.ExitCode);
        exits.Publish(container, exit);
    }

    /// <summary>Reports an exit that an earlier shim has recorded.</summary>
    internal void EndAsRecorded(Container container, ContainerExit exit)
    {
        Finish(container);
        exits.Publish(container, exit);
    }

    private void Finish(Container container) =>
        work.Try($"reading the last output of container {container.Id}", () => container.Output.Finish(loop));
}
