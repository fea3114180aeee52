using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Completions;

/// <summary>
/// Asks the daemon for the names of existing objects. Without a response in time there are no names, because the shell must not hang.
/// </summary>
internal static class CompletionNames
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    internal static async Task<IReadOnlyList<string>> FetchAsync(Invocation call, string noun, CancellationToken stop)
    {
        using var deadline = new Deadline(Timeout, call.Shell.Time, stop);
        try
        {
            return noun.Replace("[LOCAL:]", "", StringComparison.Ordinal).Split('|', '[', '=', ':')[0] switch
            {
                "SERVICE" => await NamesAsync("/services", "Spec", "Name"),
                "STACK" => await NamesAsync("/orch/stacks", "Name"),
                "NODE" => [.. await NamesAsync("/nodes", "Description", "Hostname"), "self"],
                "SECRET" => await NamesAsync("/secrets", "Spec", "Name"),
                "CONFIG" => await NamesAsync("/configs", "Spec", "Name"),
                "NETWORK" => await NamesAsync("/networks", "Name"),
                "CONTAINER" =>
                    [.. (await ListAsync("/containers/json?all=1")).SelectMany(c => c.Texts("Names").Take(1))
                        .Select(n => n.TrimStart('/'))],
                "IMAGE" => [.. (await ListAsync("/images/json")).SelectMany(i => i.Texts("RepoTags"))],
                "CONTEXT" => [Client.Contexts.SelectedContext.Default, .. call.Contexts().List().Select(c => c.Name)],
                "VOLUME" => [.. ((await call.Client.GetJsonAsync("/volumes", deadline.Token)).TryGetProperty("Volumes", out var volumes)
                    ? volumes.EnumerateArray().Select(v => v.GetProperty("Name").GetString()!) : [])
                    .Union((await call.Client.OwnedVolumesAsync(deadline.Token)).WithData()
                        .Select(v => v.Volume.Name), StringComparer.Ordinal)],
                "REPOSITORY" when !noun.Contains('[') =>
                    [.. (await ListAsync("/orch/registry/images"))
                        .Select(i => i.GetProperty("Repository").GetString()
                            + (noun.Contains(':') && i.TryGetProperty("Tag", out var tag) ? $":{tag.GetString()}" : ""))],
                "FROM" or "TO" => [.. await FetchAsync(call, "CONTAINER", stop), .. await FetchAsync(call, "SERVICE", stop),
                    .. await FetchAsync(call, "NODE", stop)],
                "USER" => await NamesAsync("/orch/users", "Spec", "Name"),
                "TOKEN" => await NamesAsync("/orch/registry/tokens", "ID"),
                "NAME" => [.. await FetchAsync(call, "CONTAINER", stop), .. await FetchAsync(call, "SERVICE", stop),
                    .. await FetchAsync(call, "NETWORK", stop)],
                _ => [],
            };
        }
        catch (Exception e) when (e is EngineException or EngineUnreachableException or OutdatedDaemonException
            or HttpRequestException or IOException
            or JsonException or OperationCanceledException)
        {
            return [];
        }

        async Task<IReadOnlyList<JsonElement>> ListAsync(string path) =>
            await call.Client.GetJsonAsync(path, deadline.Token) is { ValueKind: JsonValueKind.Array } list
                ? [.. list.EnumerateArray()]
                : [];

        // A node that has not connected yet has no description.
        async Task<IReadOnlyList<string>> NamesAsync(string path, params string[] members) =>
            [.. (await ListAsync(path)).Select(item => members.Aggregate(item, JsonProperties.Member))
                .Where(name => name.ValueKind == JsonValueKind.String).Select(name => name.GetString()!)];
    }
}
