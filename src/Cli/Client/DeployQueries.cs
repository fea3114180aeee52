using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Client;

/// <summary>The calls about a stack's deploys.</summary>
internal static class DeployQueries
{
    /// <summary>Newest first.</summary>
    internal static Task<IReadOnlyList<DeployStatus>> DeploysAsync(this EngineClient client, string stack, CancellationToken stop) =>
        client.GetAsync<IReadOnlyList<DeployStatus>>($"/orch/stacks/{EngineClient.Name(stack)}/deploys", stop);
}
