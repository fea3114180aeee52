using Orchestrator.Manager.Acme;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.Alerts;

/// <summary>Finds the problems of one service's routes and of their certificates.</summary>
internal static class RouteSymptoms
{
    /// <summary>The tasks of a service run one program, so a few show its ports.</summary>
    private const int MaxTasks = 20;

    internal static IEnumerable<Symptom> List(ClusterState state, RoutedService service, DateTimeOffset now)
    {
        foreach (var row in RouteOverviews.Describe(state, service, [], now, MaxTasks))
        {
            var (key, host) = ($"{AlertKeys.OfRoute}/{service.Id}/{row.Route.Host}", row.Route.Host);

            // A route without tasks is the problem of its service, and a failing proxy that of its node.
            if (row.Problems.FirstOrDefault(problem => problem != RouteOverviews.NoTask) is { } reason)
                yield return new(key, host, $"route {host}{row.Route.Path} has a problem", reason);
            if (row.Certificate is not { Problem: { } fault, NotAfter: var end }
                || fault.StartsWith(CertificateOverviews.Queued, StringComparison.Ordinal))
                continue;
            var summary = end is null ? $"{host} has no certificate"
                : end <= now ? $"the certificate of {host} has expired"
                : $"the certificate of {host} is not renewed";
            yield return new($"{key}/certificate", host, summary, fault) { IsCritical = end is null || end <= now };
        }
    }
}
