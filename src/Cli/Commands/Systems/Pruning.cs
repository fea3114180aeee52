using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>The objects that one prune call removed.</summary>
/// <param name="Title">The heading, such as <c>Deleted Volumes:</c>.</param>
/// <param name="Lines">A line for each removed object.</param>
/// <param name="Bytes">The disk space that was freed.</param>
internal sealed record PruneSummary(string Title, IReadOnlyList<string> Lines, long Bytes)
{
    /// <summary>Prints nothing if nothing was removed.</summary>
    internal async Task WriteAsync(Invocation call)
    {
        if (Lines.Count > 0)
            await call.Shell.Out.WriteLineAsync(string.Concat(Lines.Prepend(Title).Select(line => ControlCharacters.Escape(line) + "\n")));
    }
}

/// <summary>The prune calls of the API.</summary>
internal static class Pruning
{
    internal static Task<PruneSummary> ContainersAsync(
        Invocation call, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        SendAsync(call, new("/containers/prune", "Deleted Containers:", "ContainersDeleted", Text), filters, stop);

    internal static Task<PruneSummary> NetworksAsync(
        Invocation call, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        SendAsync(call, new("/networks/prune", "Deleted Networks:", "NetworksDeleted", Text), filters, stop);

    internal static Task<PruneSummary> VolumesAsync(
        Invocation call, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        SendAsync(call, new("/volumes/prune", "Deleted Volumes:", "VolumesDeleted", Text), filters, stop);

    internal static Task<PruneSummary> ImagesAsync(
        Invocation call, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop) =>
        SendAsync(call, new("/images/prune", "Deleted Images:", "ImagesDeleted", Image), filters, stop);

    /// <param name="limits">How much of the cache stays, as parameters of the query.</param>
    internal static Task<PruneSummary> BuildCacheAsync(
        Invocation call, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop,
        params (string Name, string? Value)[] limits) =>
        SendAsync(call, new("/build/prune", "Deleted build cache objects:", "CachesDeleted", Text), filters, stop, limits);

    internal static Task PrintSpaceAsync(Invocation call, long bytes) =>
        call.Shell.Out.WriteLineAsync($"Total reclaimed space: {Humanized.Size4(bytes)}");

    private static async Task<PruneSummary> SendAsync(
        Invocation call, PruneCall what, Dictionary<string, IReadOnlyList<string>> filters, CancellationToken stop,
        params (string Name, string? Value)[] more)
    {
        var (path, title, member, line) = what;
        using var response = await call.Client.OpenAsync(
            HttpMethod.Post, EngineClient.Query(path, [("filters", EngineClient.Filters(filters)), .. more]), null, stop);
        using var json = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(stop));
        return new PruneSummary(title, [.. json.RootElement.Items(member).Select(line)], json.RootElement.Number("SpaceReclaimed") ?? 0);
    }

    private static string Text(JsonElement item) => item.GetString() ?? "";

    private static string Image(JsonElement item) =>
        item.Text("Deleted") is { } deleted ? $"deleted: {deleted}" : $"untagged: {item.Text("Untagged")}";

    /// <param name="Member">The field of the response that lists the deleted objects.</param>
    /// <param name="Line">Formats one item of that list.</param>
    private sealed record PruneCall(string Path, string Title, string Member, Func<JsonElement, string> Line);
}
