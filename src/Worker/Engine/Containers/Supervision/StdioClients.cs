using System.Globalization;
using Orchestrator.Runtime;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>Clients that are attached to the container's stdio.</summary>
internal sealed class StdioClients(ContainerServices services, RecordedContainer recorded)
{
    private readonly List<StdioAttachment> untilStarted = [];
    private TaskCompletionSource? runEnded; // of the present or the next run, once a client has attached

    /// <summary>
    /// Attaches a client to the container's stdio. Clients attach first and start the container afterwards, so a client that attaches to a
    /// stopped container gets all output of its next run.
    /// </summary>
    internal async Task<StdioAttachment> AttachAsync()
    {
        if (recorded.State.Status is ContainerStatus.Removing or ContainerStatus.Dead)
            throw new ContainerConflictException($"container {recorded.Id} is marked for removal and cannot be attached to");
        runEnded ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        var attachment = new StdioAttachment(await services.Runtime.AttachAsync(recorded.Id, CancellationToken.None), runEnded.Task);
        if (recorded.State.Status != ContainerStatus.Running)
            untilStarted.Add(attachment);
        services.Events.Publish(recorded.Container, "attach");
        return attachment;
    }

    internal async Task ResizeAsync(int rows, int columns)
    {
        if (recorded.State.Status != ContainerStatus.Running)
            throw new ContainerConflictException($"container {recorded.Id} is not running");
        if (!recorded.Container.Config.Tty)
            return; // as in Docker: there is nothing to resize
        await services.Runtime.ResizeAsync(recorded.Id, rows, columns, CancellationToken.None);
        services.Events.Publish(
            recorded.Container, "resize", ("height", rows.ToString(CultureInfo.InvariantCulture)),
            ("width", columns.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>The run for which clients waited has started. From now on, they end their sessions themselves.</summary>
    internal void Started() => untilStarted.Clear();

    /// <summary>The run's exit, or the failure of its start, has been recorded.</summary>
    internal void Ended()
    {
        runEnded?.SetResult();
        runEnded = null;
    }

    /// <summary>
    /// Ends the sessions of clients that wait for the next run, because the container could not be started or was removed.
    /// </summary>
    internal async Task EndWaitingAsync()
    {
        foreach (var attachment in untilStarted)
            await attachment.DisposeAsync();
        untilStarted.Clear();
        Ended();
    }
}

/// <summary>
/// A client's session at a container's stdio. The client ends it, or a container that never started; only the first call counts.
/// </summary>
internal sealed class StdioAttachment(IAttachSession session, Task runEnded) : IAsyncDisposable
{
    private int left;

    internal IAttachSession Session { get; } = session;

    internal Task RunEnded { get; } = runEnded;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref left, 1) == 0)
            await Session.DisposeAsync();
    }
}
