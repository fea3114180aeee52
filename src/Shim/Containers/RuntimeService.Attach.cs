using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Shim.Containers;

/// <summary>Attached sessions over the socket: sends the session's files, and then nothing until one side ends the session.</summary>
internal sealed partial class RuntimeService
{
    private async Task AttachAsync(string id, Func<RuntimeReply, ImmutableArray<SafeFileHandle>, ValueTask> respond, CancellationToken stop)
    {
        var session = await runtime.Sessions.OpenAsync(id, stop);
        try
        {
            await respond(
                new RuntimeReply { Session = new SessionOpened(session.Id, session.Input is not null, session.Error is not null) },
                session.All);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
        finally
        {
            runtime.Sessions.Leave(id, session.Id);
        }
    }

    /// <summary>Sends a duplicate of the container's input, and ends when the client has to close it.</summary>
    private async Task HoldInputAsync(
        string id, Func<RuntimeReply, ImmutableArray<SafeFileHandle>, ValueTask> respond, CancellationToken stop)
    {
        if (runtime.HoldInput(id) is not { } held)
            return;
        await respond(new RuntimeReply(), [held.File]);
        await held.Released.WaitAsync(stop);
    }
}
