using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Writes the metrics of the routes' certificates. Every manager writes the same numbers.</summary>
internal static class CertificateMetrics
{
    /// <summary>It passes over all host names, each of which has its samples unless only previews use it.</summary>
    internal static void Write(MetricList to, ClusterState state, DateTimeOffset now)
    {
        var ofPreviews = state.Lifetimes.Values.SelectMany(lifetime => lifetime.Hosts)
            .Where(host => state.RouteIndex.ByHost.GetValueOrDefault(host)?.Keys
                .All(service => StackLifetime.IsPreview(state, state.RouteIndex.ByService.GetValueOrDefault(service)?.Stack)) == true);
        var names = state.RouteIndex.ByHost.Keys.Except(ofPreviews, StringComparer.Ordinal)
            .Select(host => CertificateNeed.Find(state, host)).OfType<CertificateNeed>()
            .Select(need => (need.Route.Host, Overview: CertificateOverviews.Build(state, need.Route, now)!)).ToList();
        if (names.Count == 0)
            return;
        Add("expiry_timestamp_seconds", "The end of a name's certificate; 0 if it has none", o => o.NotAfter?.ToUnixTimeSeconds() ?? 0);
        Add("problem", "Whether a host name's certificate cannot be had or renewed, or ends soon", o => o.Problem is null ? 0 : 1);

        void Add(string name, string help, Func<CertificateOverview, double> read) => to.Gauges($"orch_certificate_{name}", help,
            names.Select(one => new MetricPoint(
                [("host", one.Host), ("source", one.Overview.Source.ToString().ToLowerInvariant())], read(one.Overview))));
    }
}
