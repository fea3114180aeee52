using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Client;

/// <summary>The calls about a stack's deploys.</summary>
internal static class DeployQueries
{
    /// <summary>Newest first; empty if the daemon is of a release that keeps no deploys.</summary>
    internal static async Task<IReadOnlyList<DeployStatus>> DeploysAsync(this EngineClient client, string stack, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<IReadOnlyList<DeployStatus>>($"/orch/stacks/{EngineClient.Name(stack)}/deploys", stop);
        }
        catch (EngineException e) when (e.IsUnknownRoute)
        {
            return [];
        }
    }
}
