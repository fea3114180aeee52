using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Explains the refusal of a service on a network of this host. The cluster's state does not know such networks, so it says "not found".
/// </summary>
internal static class LocalNetworkRefusal
{
    internal static string Describe(string name) => $"network {name} cannot be used with services: it exists only on this host; "
        + "use a network of the swarm's scope, such as one with the driver overlay";

    /// <summary>Runs a handler that sends services to the cluster.</summary>
    internal static async Task RunAsync(IHostNetworks host, ApiRequest request, ApiHandler handler)
    {
        try
        {
            await handler(request);
        }
        catch (ApiException refused) when (refused.Problems is { Count: > 0 } problems)
        {
            var explained = Explain(problems, await host.ListAsync(request.Stop));
            if (explained.SequenceEqual(problems))
                throw;
            throw new ApiException(403, string.Join("; ", explained), explained, refused); // the status is Docker's
        }
    }

    internal static IReadOnlyList<Problem> Explain(IReadOnlyList<Problem> problems, IReadOnlyList<Network> local) =>
    [
        .. problems.Select(problem => problem.Message.Split(' ') is ["network", var reference, "not", "found"]
            && local.FirstOrDefault(n => n.Name == reference || n.Id.Value == reference) is { } network
                ? problem with { Message = Describe(network.Name) }
                : problem),
    ];
}
