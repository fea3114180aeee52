using Orchestrator.Proxy;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Daemon.Routes;

/// <summary>Decides the node's conditions from the status of its proxy.</summary>
internal static class ProxyConditionPlan
{
    private const int MaxListed = 3;

    /// <summary>The ports on which the proxy should listen and does not.</summary>
    internal static IEnumerable<int> ClosedPorts(ProxyStatus status, ProxyConfig? config) =>
        config is null ? [] : config.ListPorts().Union(status.ClosedTcpPorts).Except(OpenPorts(status));

    internal static IReadOnlyList<int> OpenPorts(ProxyStatus status) =>
        [.. new[] { status.HttpPort, status.HttpsPort }.OfType<int>(), .. status.TcpPorts];

    /// <param name="holders">For closed ports that another program has: the sentence that names the program.</param>
    internal static IEnumerable<(string Subject, string Message)> Plan(ProxyStatus status, IReadOnlyList<(int Port, string Holder)> holders)
    {
        foreach (var (port, holder) in holders)
        {
            yield return status.ClosedTcpPorts.Contains(port)
                ? (FormattableString.Invariant($"{port}{ProxySubjects.TcpRoutePort}"),
                    $"the proxy cannot serve a TCP route here: {holder}; stop that program, or change the route's 'published'")
                : (FormattableString.Invariant($"{port}/tcp"),
                    $"the proxy cannot serve its routes here: {holder}; "
                    + "stop that program, or give the proxy other ports with \"orch swarm update\"");
        }

        var others = status.Problems
            .Where(problem => !holders.Any(
                h => problem.Contains(FormattableString.Invariant($"listen on port {h.Port}:"), StringComparison.Ordinal)))
            .ToList();
        var more = others.Count > MaxListed ? FormattableString.Invariant($"; and {others.Count - MaxListed} more") : "";
        if (others.Count > 0)
            yield return (ProxySubjects.Routes, string.Join("; ", others.Take(MaxListed)) + more);
    }
}
