using Orchestrator.Manager.Api;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Http;

namespace Orchestrator.Manager.Routes.Api;

/// <summary>Reads the private CA's certificate for the dashboard. The certificate is public, so a visitor needs no login.</summary>
public sealed class PrivateCaReader(Func<ICluster> requireCluster, TimeProvider time)
{
    /// <summary>Returns PEM. The CA is made at its first use, as by <c>GET /orch/routes/ca</c>.</summary>
    public async Task<string> ReadAsync(CancellationToken stop)
    {
        try
        {
            var cluster = requireCluster();
            if (PrivateCaIssuer.CreateIfNeeded(cluster.Current, time.GetUtcNow()) is { } create
                && (await cluster.ProposeAsync(create, stop)).Refusal is { } refusal)
                throw ClusterAccess.Refused(refusal);
            return (cluster.Current.PrivateCa ?? (await cluster.FreshAsync(stop)).PrivateCa!).Certificate;
        }
        catch (ClusterUnavailableException unavailable)
        {
            throw new ApiException(503, unavailable.Message, inner: unavailable);
        }
    }
}
