using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Containers.Creation;
using Orchestrator.Cli.Commands.Terminals;
using Orchestrator.Shared.Http.Hijacking;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Containers;

/// <summary>Attaches to a container's standard streams until its program ends or the user detaches.</summary>
internal sealed record ContainerAttachment
{
    public required AttachedStreams Streams { get; init; }
    public bool Tty { get; init; }
    public DetachKeys? Keys { get; init; }
    public string? KeysText { get; init; }

    /// <summary>Forward our signals to the container's program. A container with a terminal gets them from its keys instead.</summary>
    public bool Proxies { get; init; }

    /// <summary>The container is removed when it ends, so its exit code must be waited for together with the removal.</summary>
    public bool Removed { get; init; }

    internal static DetachKeys ReadKeys(string? text)
    {
        var (keys, error) = DetachKeys.Parse(text);
        return keys ?? throw new CommandException(error!);
    }

    internal static void CheckTerminal(Shell shell, bool tty)
    {
        if (tty && !shell.InputIsTerminal)
            throw new CommandException("the input device is not a TTY: cannot attach stdin to a TTY-enabled container because stdin is not a terminal; leave out -t or -i");
    }

    internal static Task BeginAsync(Invocation call, string id, CancellationToken stop) =>
        call.Client.SendAsync(HttpMethod.Post, $"/containers/{EngineClient.Name(id)}/start", stop);

    /// <summary>
    /// Attaches to a new container and then starts it, so that no output is missed. Returns its program's exit code, or 0 if the user
    /// detached.
    /// </summary>
    internal async Task<int> StartAsync(Invocation call, string id, CancellationToken stop)
    {
        await using var connection = await HijackAsync(call, id, stop);
        using var waiting = await WaitAsync(call, id, Removed ? "removed" : "next-exit", stop);
        // Signals that arrive while the container starts are forwarded too.
        await using var proxy = Proxies && !Tty ? new SignalProxy(call, id) : null;
        var cancel = proxy is null ? stop : CancellationToken.None;
        await BeginAsync(call, id, cancel);
        return await RunSessionAsync(call, connection, id, cancel) ? 0 : await CodeAsync(waiting, cancel);
    }

    /// <summary>Attaches to a running container.</summary>
    internal async Task<int> JoinAsync(Invocation call, string id, CancellationToken stop)
    {
        await using var connection = await HijackAsync(call, id, stop);
        using var waiting = await WaitAsync(call, id, "not-running", stop);
        await using var proxy = Proxies && !Tty ? new SignalProxy(call, id) : null;
        var cancel = proxy is null ? stop : CancellationToken.None;
        if (await RunSessionAsync(call, connection, id, cancel, redraws: true))
            return 0;
        // The stream ended: the program has ended, or our input has. The latter only detaches from a container that keeps its stdin open.
        var inspected = await InspectAsync(call, id, cancel);
        return inspected is { State.Running: true, Config: { OpenStdin: true } } && !inspected.Config.StdinOnce
            ? 0
            : await CodeAsync(waiting, cancel);
    }

    private Task<UpgradedConnection> HijackAsync(Invocation call, string id, CancellationToken stop) => call.Client.HijackAsync(
        EngineClient.Query(
            $"/containers/{EngineClient.Name(id)}/attach",
            ("stream", "1"), ("stdin", Streams.Stdin ? "1" : null), ("stdout", Streams.Stdout ? "1" : null),
            ("stderr", Streams.Stderr ? "1" : null),
            ("detachKeys", KeysText)),
        [], stop);

    private async Task<bool> RunSessionAsync(
        Invocation call, UpgradedConnection connection, string id, CancellationToken stop, bool redraws = false)
    {
        await using var window = Tty && call.Shell.IsTerminal
            ? new WindowSize(call, $"/containers/{EngineClient.Name(id)}/resize", redraws)
            : null;
        return await new StdioSession(call.Shell, connection, Tty ? Keys : null) { Tty = Tty, HasInput = Streams.Stdin }.RunAsync(stop);
    }

    /// <summary>The daemon sends the response's headers at once, so the wait has begun when this returns.</summary>
    private static Task<HttpResponseMessage> WaitAsync(Invocation call, string id, string condition, CancellationToken stop) =>
        call.Client.OpenAsync(
            HttpMethod.Post, EngineClient.Query($"/containers/{EngineClient.Name(id)}/wait", ("condition", condition)), null, stop);

    private static async Task<int> CodeAsync(HttpResponseMessage waiting, CancellationToken stop)
    {
        var reply = ModelJson.Read<ContainerWaitReply>(await waiting.Content.ReadAsByteArrayAsync(stop));
        return reply.Error is { Message.Length: > 0 } error ? throw new EngineException(500, error.Message, []) : (int)reply.StatusCode;
    }

    private static async Task<ContainerInspect?> InspectAsync(Invocation call, string id, CancellationToken stop)
    {
        try
        {
            return await call.Client.GetAsync<ContainerInspect>($"/containers/{EngineClient.Name(id)}/json", stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }
}
