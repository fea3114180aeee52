using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>A service of the file that another service names below <c>x-orch</c>.</summary>
/// <param name="Subject">The path of the key in the file.</param>
internal sealed record PeerReference(string Service, string Subject, SourceLocation At);

/// <summary>Parses <c>x-orch.placement</c>, and checks the names of its services and of a metric's when all services are known.</summary>
internal static class PeerReferences
{
    /// <param name="extension">The service's <c>x-orch</c>.</param>
    internal static ComposeService Read(MapReader extension, ComposeService service)
    {
        if (service.Autoscale?.Metric?.Service is { } source)
        {
            var at = extension.LocationWithin("autoscale", "metric");
            service = service with { Peers = [new(source, $"{extension.Subject}.autoscale.metric.service", at)] };
        }

        if (extension.Map("placement") is not { } map)
            return service;
        var (with, apart) = (ReadNames(map, "with"), ReadNames(map, "apart"));
        map.Close();
        var rules = new ServiceAffinity { With = with.ConvertAll(one => one.Service), Apart = apart.ConvertAll(one => one.Service) };
        return with.Count + apart.Count == 0 ? service : service with
        {
            Peers = [.. service.Peers, .. with, .. apart],
            Container = service.Container with { Orch = (service.Container.Orch ?? new()) with { Placement = rules } },
        };
    }

    /// <param name="leftOut">Services whose profiles are not enabled.</param>
    internal static void Check(IReadOnlyList<ComposeService> services, HashSet<string> leftOut, ProblemList problems)
    {
        var names = services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var (name, subject, at) in services.SelectMany(s => s.Peers).Where(peer => !names.Contains(peer.Service)))
        {
            problems.Add(at, leftOut.Contains(name)
                ? $"{subject} names '{name}', which is not deployed: none of its profiles is enabled"
                : $"{subject} names '{name}', which the file does not declare{problems.Suggest(name, names)}");
        }
    }

    /// <summary>In the order of the names, so that another order in the file replaces no task.</summary>
    private static List<PeerReference> ReadNames(MapReader map, string key) =>
    [
        .. map.ScalarOrScalars(key).DistinctBy(name => name.Text).OrderBy(name => name.Text, StringComparer.Ordinal)
            .Select(name => new PeerReference(name.Text, $"{map.Subject}.{key}", name.At)),
    ];
}
