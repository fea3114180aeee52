using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The image that a build has made.</summary>
/// <param name="Digest">Of its manifest. Only the build of a deploy reports it, and <paramref name="Source"/>.</param>
/// <param name="Source">The digest of what the image was built from.</param>
internal sealed record BuiltImage(string Id, string? Digest, string? Source);

/// <summary>Prints the daemon's progress messages (docker's jsonmessage) as they arrive.</summary>
internal static class ProgressStream
{
    /// <summary>The length of a layer's id in progress messages.</summary>
    private const int LayerId = 12;

    /// <summary>Returns the last image that the daemon reported.</summary>
    internal static async Task<BuiltImage?> WriteAsync(
        HttpResponseMessage response, TerminalWriter to, CancellationToken stop, bool isTerminal = false)
    {
        await using var stream = await response.Content.ReadAsStreamAsync(stop);
        try
        {
            return await WriteAsync(stream, to, stop, isTerminal);
        }
        catch (HttpIOException)
        {
            throw new CommandException("the daemon closed the connection before its answer ended: retry when the daemon is back");
        }
    }

    /// <inheritdoc cref="WriteAsync(HttpResponseMessage, TerminalWriter, CancellationToken, bool)"/>
    internal static async Task<BuiltImage?> WriteAsync(Stream stream, TerminalWriter to, CancellationToken stop, bool isTerminal = false)
    {
        BuiltImage? built = null;
        var layers = isTerminal ? new TransferLines(to) : null;
        await foreach (var line in JsonStreamReader.ReadAsync(stream, stop))
        {
            if (line.TryGetProperty("errorDetail", out var detail) && detail.ValueKind == JsonValueKind.Object
                && detail.TryGetProperty("message", out var message))
                throw new CommandException(message.GetString() ?? "the daemon reported an error without a message");
            if (line.Text("error") is { } error)
                throw new CommandException(error);
            if (line.TryGetProperty("aux", out var aux) && aux.ValueKind == JsonValueKind.Object && aux.Text("ID") is { } id)
                built = new(id, aux.Text("Digest"), aux.Text("Source"));
            if (line.Text("stream") is { } text)
                await to.Raw.WriteAsync(text); // the output of a build's steps, which is raw as logs are
            else if (line.Text("status") is { } status)
                await WriteAsync(line, status, layers, to);
            await to.FlushAsync(stop);
        }
        return built;
    }

    /// <summary>
    /// A terminal shows a progress bar for each layer. Elsewhere each step of a layer is one line, without its progress in bytes.
    /// </summary>
    private static async Task WriteAsync(JsonElement line, string status, TransferLines? layers, TerminalWriter to)
    {
        var hasDetail = line.TryGetProperty("progressDetail", out var detail) && detail.ValueKind == JsonValueKind.Object;
        var subject = line.Text("id");
        if (layers is not null && subject is { Length: LayerId })
        {
            await layers.ShowAsync(subject, status, detail.Number("current") ?? 0, detail.Number("total") ?? 0);
        }
        else if (!hasDetail)
        {
            layers?.End();
            await to.WriteLineAsync(ControlCharacters.Escape(subject is { Length: > 0 } ? $"{subject}: {status}" : status));
        }
    }
}
