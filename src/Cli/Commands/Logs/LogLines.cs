using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Reads the log of a service or task line by line.</summary>
internal static class LogLines
{
    /// <summary>The log of a terminal has frames only if the request has asked for notices.</summary>
    private static bool IsFramed(HttpResponseMessage response, bool hasTerminal) =>
        !hasTerminal || response.Content.Headers.ContentType?.MediaType == "application/vnd.docker.multiplexed-stream";

    /// <summary>Prints a frame of <see cref="Shared.Http.LogFrames.NoticeKind"/>.</summary>
    internal static Task WriteNoticeAsync(Invocation call, ReadOnlyMemory<byte> text) =>
        call.WarnAsync([$"WARNING: {Encoding.UTF8.GetString(text.Span).TrimEnd()}"]);

    /// <summary>A task's last line without its end would run into the next task's line.</summary>
    internal static ReadOnlyMemory<byte> WithLineEnd(ReadOnlyMemory<byte> line) =>
        line.Span.EndsWith((byte)'\n') ? line : (byte[])[.. line.Span, (byte)'\n'];

    /// <summary>Passes on every line with its kind: 2 is stderr, the others are stdout.</summary>
    /// <param name="spec">The log of a container with a terminal has no frames.</param>
    internal static async Task ReadAsync(
        EngineClient client, string path, TaskSpec spec, Func<int, ReadOnlyMemory<byte>, Task> take, CancellationToken stop)
    {
        using var response = await client.OpenAsync(HttpMethod.Get, path, null, stop);
        await using var stream = await response.Content.ReadAsStreamAsync(stop);
        if (IsFramed(response, spec.ContainerSpec?.Tty ?? false))
        {
            await LogDemultiplexer.CopyAsync(stream, take, stop);
            return;
        }

        using var reader = new StreamReader(stream, Encoding.UTF8);
        while (await reader.ReadLineAsync(stop) is { } line)
            await take(1, Encoding.UTF8.GetBytes(line + "\n"));
    }
}
