using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Api.Streams;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Calls that attach to a container's stdio and set the size of its terminal.</summary>
internal sealed class AttachApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router)
    {
        router.Map("POST", "/containers/{id}/attach", Permission.Admin, AttachAsync);
        router.Map("POST", "/containers/{id}/resize", Permission.Admin, ResizeAsync);
        router.Map("GET", "/containers/{id}/attach/ws", Permission.Admin, AttachWebSocketAsync);
    }

    private Task AttachAsync(ApiRequest request)
    {
        var framing = parts.Containers.Inspect(request.Argument("id")).Config.Tty ? LogFraming.Raw : LogFraming.Multiplexed;
        return AttachAsync(request, framing, () => request.HijackAsync(framing));
    }

    /// <summary>The same through a WebSocket, whose messages contain plain bytes: stdout and stderr are not told apart.</summary>
    private async Task AttachWebSocketAsync(ApiRequest request)
    {
        WebSocketClient? client = null;
        try
        {
            await AttachAsync(
                request, LogFraming.Raw, async () => (client = await WebSocketClient.TakeAsync(request, parts.Time)).Connection);
        }
        finally
        {
            if (client is not null)
                await client.DisposeAsync();
        }
    }

    /// <param name="take">Responds to the client and takes its connection over.</param>
    private async Task AttachAsync(ApiRequest request, LogFraming framing, Func<Task<HijackedConnection>> take)
    {
        var container = parts.Containers.Inspect(request.Argument("id"));
        var keys = TerminalQuery.Keys(request.Query("detachKeys"));
        var (wantsIn, wantsOut, wantsError) = (request.Flag("stdin"), request.Flag("stdout"), request.Flag("stderr"));
        var (logs, live) = (request.Flag("logs"), request.Flag("stream"));
        // Attach before responding to the client: it starts the container as soon as it has the response.
        await using var attachment = live ? await parts.Containers.AttachAsync(container.Id, request.Stop) : null;
        var client = await take();
        if (logs)
            await WriteLogsAsync(container.Id, client, framing, new() { Stdout = wantsOut, Stderr = wantsError });
        if (attachment?.Session is not { } session)
            return;
        if (!wantsIn && !wantsOut && !wantsError)
            return;
        var tty = container.Config.Tty;
        using var stream = new StdioStream(
            client,
            new Stdio
            {
                Input = wantsIn && container.Config.OpenStdin ? session.Input : null,
                Output = session.Output,
                Error = tty ? null : session.Error,
                HidesOutput = !wantsOut,
                HidesError = !wantsError,
                Framing = framing,
                Keys = tty ? keys : null,
                CloseInput = container.Config.StdinOnce && !tty ? session.CloseInputAsync : null,
            },
            parts.Time);
        var end = await stream.RunAsync();
        if (end == StdioEndReason.Detached)
            parts.Containers.DetachedFrom(container.Id);
        else if (end == StdioEndReason.Ended)
            await WaitForExitAsync(attachment, client.Stopping);
    }

    /// <summary>
    /// Output ends before the exit is recorded, and clients read the exit code as soon as the connection closes. The wait is bounded,
    /// because a session also ends when the shim is replaced.
    /// </summary>
    private async Task WaitForExitAsync(StdioAttachment attachment, CancellationToken stop)
    {
        if (attachment.RunEnded.IsCompleted)
            return;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await Task.WhenAny(attachment.RunEnded, Task.Delay(StdioStream.OutputGrace, parts.Time, over.Token));
        await over.CancelAsync();
    }

    private async Task WriteLogsAsync(string id, HijackedConnection client, LogFraming framing, LogQuery wanted)
    {
        if (!wanted.Stdout && !wanted.Stderr)
            return;
        var frames = new LogFrames(client.Output, framing, timestamps: false);
        await ResponseHead.WaitUntilReadAsync(client, parts.Time);
        var records = parts.Containers.ReadLogsAsync(id, wanted, client.Stopping);
        await frames.WriteAllAsync(records, (record, frame) => frame.Write(record), client.Stopping);
        await client.Output.FlushAsync(client.Stopping);
    }

    private async Task ResizeAsync(ApiRequest request)
    {
        var (rows, columns) = TerminalQuery.Size(request);
        await parts.Containers.ResizeAsync(request.Argument("id"), rows, columns, request.Stop);
        await request.ReplyAsync(200);
    }
}
