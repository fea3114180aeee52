using Orchestrator.Cli.Client;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>Calls for objects that an interrupted run may or may not have made.</summary>
internal static class OptionalObjects
{
    /// <summary>Null if the object does not exist.</summary>
    internal static async Task<T?> FindAsync<T>(this EngineClient client, string path, CancellationToken stop) where T : class
    {
        try
        {
            return await client.GetAsync<T>(path, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null;
        }
    }

    internal static async Task DeleteIfExistsAsync(this EngineClient client, string path, CancellationToken stop)
    {
        try
        {
            await client.SendAsync(HttpMethod.Delete, path, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            // It was never made, or an earlier run has deleted it.
        }
    }

    /// <summary>The path of a list with one filter.</summary>
    internal static string Filtered(string path, string filter, params IReadOnlyList<string> values) => EngineClient.Query(
        path, ("all", path == "/containers/json" ? "1" : null),
        ("filters", EngineClient.Filters(new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal) { [filter] = values })));
}
