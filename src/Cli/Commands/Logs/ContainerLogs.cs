using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary><c>orch logs</c></summary>
internal static class ContainerLogs
{
    internal static Command Create(Shell shell)
    {
        var flags = new LogFlags();
        var name = Flags.One("CONTAINER");
        return new Command("logs", "Fetch the logs of a container, or of a service or stack")
            .WithAction(shell, [.. flags.All, name], async (call, stop) =>
        {
            try
            {
                await WriteAsync(call, flags, call.Get(name), stop);
                return 0;
            }
            catch (EngineException e) when (e.Status == 404)
            {
                if (await ServiceLogs.TryWriteAsync(call, new() { Common = flags }, call.Get(name), stop) is { } code)
                    return code;
                throw;
            }
        });
    }

    private static async Task WriteAsync(Invocation call, LogFlags flags, string name, CancellationToken stop)
    {
        var (shell, path) = (call.Shell, flags.Path(call, $"/containers/{EngineClient.Name(name)}/logs", details: false));
        using var response = await call.Client.OpenAsync(HttpMethod.Get, path, null, stop);
        await using var stream = await response.Content.ReadAsStreamAsync(stop);
        if (response.Content.Headers.ContentType?.MediaType == "application/vnd.docker.raw-stream"
            && await IsTerminalAsync(call, name, stop))
        {
            await stream.CopyToAsync(shell.RawOut, stop);
            return;
        }

        using var output = new LogOutput(shell.RawOut, shell.RawError);
        await using var frames = new ReadAheadStream(stream, output.Flush);
        await LogDemultiplexer.CopyAsync(frames, (kind, text) =>
        {
            output.Write(kind, text.Span);
            return Task.CompletedTask;
        }, stop);
    }

    /// <summary>Docker may give a stream with frames this media type too. The stream of a container with a terminal has none.</summary>
    private static async Task<bool> IsTerminalAsync(Invocation call, string name, CancellationToken stop) =>
        (await call.Client.GetAsync<ContainerInspect>($"/containers/{EngineClient.Name(name)}/json", stop)).Config.Tty;
}
