using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Shim.Consoles;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Sessions that are attached to containers' own stdio.</summary>
/// <param name="directory">The directory for output that a session has not read yet.</param>
internal sealed class AttachedSessions(ContainerTable containers, EventLoop loop, string directory, ILogger log)
{
    /// <summary>Sessions that wait for their container's start. Used only on the loop's thread.</summary>
    private readonly Dictionary<string, ContainerSessions> awaited = [];

    /// <summary>Opens a session and returns its files, which the caller has to close.</summary>
    internal Task<SessionFiles> OpenAsync(string id, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        return loop.CallAsync(() => SessionsFor(id).Open(loop));
    }

    /// <summary>Marks that the session's input ends when its pipe is closed.</summary>
    internal Task MarkInputFinalAsync(string id, int session) => loop.CallAsync(() =>
    {
        Find(id)?.MarkInputFinal(session);
        return true;
    });

    internal void Leave(string id, int session) => loop.Post(() =>
    {
        Find(id)?.Leave(loop, session);
        if (awaited.TryGetValue(id, out var waiting) && waiting.IsEmpty)
            awaited.Remove(id);
    });

    /// <summary>Sets the size of the container's terminal.</summary>
    internal Task ResizeAsync(string id, int rows, int columns)
    {
        var container = containers.Get(id);
        if (container.Exit is not null)
            throw EnterPlan.Ended(id);
        if (!container.Settings.Terminal)
            throw new RuntimeException($"The container {id} has no terminal.");
        return loop.CallAsync(() =>
        {
            using var master = container.Input?.Duplicate();
            if (master is not null)
                Terminal.Resize(master, rows, columns);
            return true;
        });
    }

    /// <summary>
    /// On the loop's thread, when the container has started: sessions that waited for it get its output from the first byte.
    /// </summary>
    internal void Begin(Container container)
    {
        if (!awaited.Remove(container.Id, out var sessions))
            sessions = New(container.Id);
        sessions.Begin(loop, container.Settings, container.Input);
        container.Output.Sessions = sessions;
    }

    private ContainerSessions SessionsFor(string id)
    {
        if (Find(id) is { } known)
            return containers.Find(id)?.Exit is null ? known : throw EnterPlan.Ended(id);
        return awaited[id] = New(id);
    }

    private ContainerSessions? Find(string id) => containers.Find(id)?.Output.Sessions ?? awaited.GetValueOrDefault(id);

    private ContainerSessions New(string id) => new(directory, reason => log.SessionCut(id, reason));
}
