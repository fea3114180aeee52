using System.Text;
using Orchestrator.Runtime;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Api.Streams;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>/exec</c>: additional programs in running containers.</summary>
internal sealed class ExecApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router)
    {
        router.Map("POST", "/containers/{id}/exec", Permission.Exec, CreateAsync);
        router.Map("POST", "/exec/{id}/start", Permission.Exec, StartAsync);
        router.Map("POST", "/exec/{id}/resize", Permission.Exec, ResizeAsync);
        router.Map("GET", "/exec/{id}/json", Permission.Exec,
            request => request.ReplyAsync(parts.Containers.Execs.Find(request.Argument("id")).Inspect()));
    }

    private async Task CreateAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<ExecCreateRequest>();
        request.Http.Features.Set(new CallProgram(wanted.Cmd, wanted.Env));
        TerminalQuery.Keys(wanted.DetachKeys);
        await request.ReplyAsync(new IdReply { Id = parts.Containers.Execs.Create(request.Argument("id"), wanted) }, 201);
    }

    private async Task StartAsync(ApiRequest request)
    {
        var wanted = await request.BodyAsync<ExecStartRequest>();
        var id = request.Argument("id");
        if (parts.Containers.Execs.Find(id).Request is { AttachStdin: false, AttachStdout: false, AttachStderr: false, Tty: false })
            wanted = wanted with { Detach = true };
        var exec = parts.Containers.Execs.Begin(id);
        if (wanted.Detach)
        {
            await parts.Containers.Execs.StartAsync(exec, wanted.ConsoleSize, detached: true, request.Stop);
            await request.ReplyAsync(200);
            return;
        }

        // A browser's shell has nobody to come back to. A docker client that leaves does not end its program.
        var hangsUp = request.Flag("hangup");
        var framing = exec.Request.Tty && wanted.Tty != false ? LogFraming.Raw : LogFraming.Multiplexed;
        try
        {
            var client = await request.HijackAsync(framing);
            var session = await StartAttachedAsync(exec, wanted, client, framing);
            if (session is not null
                && await ServeAsync(exec, session, client, framing) is StdioEndReason.InputClosed or StdioEndReason.Aborted && hangsUp)
                await session.SignalAsync(Signals.HangUp);
        }
        finally
        {
            exec.Release();
        }
    }

    /// <summary>
    /// Starts the program. If that fails, the client receives the error text as output, as from Docker, and the exec has the exit code.
    /// </summary>
    private async Task<IExecSession?> StartAttachedAsync(Exec exec, ExecStartRequest wanted, HijackedConnection client, LogFraming framing)
    {
        try
        {
            return await parts.Containers.Execs.StartAsync(exec, wanted.ConsoleSize, detached: false, client.Stopping);
        }
        catch (ContainerStartException e)
        {
            await using var text = new MemoryStream(Encoding.UTF8.GetBytes(e.Message + "\r\n"));
            using var reply = new StdioStream(
                client, new Stdio
                {
                    Output = framing == LogFraming.Raw ? text : null, Error = framing == LogFraming.Raw ? null : text, Framing = framing,
                }, parts.Time);
            await reply.RunAsync();
            return null;
        }
    }

    private async Task<StdioEndReason> ServeAsync(Exec exec, IExecSession session, HijackedConnection client, LogFraming framing)
    {
        var tty = exec.Request.Tty;
        using var stream = new StdioStream(
            client,
            new Stdio
            {
                Input = exec.Request.AttachStdin ? session.Input : null, // a terminal could take it, but the client closes its side at once
                Output = session.Output,
                Error = session.Error,
                Framing = framing,
                Keys = tty ? TerminalQuery.Keys(exec.Request.DetachKeys) : null,
                CloseInput = tty ? null : session.CloseInputAsync,
                ProgramEnded = exec.Done,
            },
            parts.Time);
        var end = await stream.RunAsync();
        // Close the connection first: a client that waits for the end should not wait for the exec's clean-up, too.
        await client.EndAsync();
        await Task.Yield(); // the close is queued in the thread pool; continue behind it
        if (end == StdioEndReason.Detached)
            parts.Containers.Execs.Detached(exec);
        return end;
    }

    private async Task ResizeAsync(ApiRequest request)
    {
        var (rows, columns) = TerminalQuery.Size(request);
        await parts.Containers.Execs.ResizeAsync(request.Argument("id"), rows, columns, request.Stop);
        await request.ReplyAsync(200);
    }
}
