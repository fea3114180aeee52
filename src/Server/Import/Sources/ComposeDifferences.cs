using Orchestrator.Server.Import.Plans;
using Orchestrator.Shared.Model;

namespace Orchestrator.Server.Import.Sources;

/// <summary>The differences that follow from Docker's defaults, so that no setting of a container shows them.</summary>
internal static class ComposeDifferences
{
    /// <param name="networks">Those that the project's services join.</param>
    internal static IEnumerable<string> List(IReadOnlyList<ComposeContainer> containers, IReadOnlyList<Network> networks)
    {
        var running = containers.Where(c => c.Inspect.State.Running).OrderBy(c => c.Name, StringComparer.Ordinal).ToList();
        var named = running.FindAll(c => !c.HasChosenName && networks.Any(network => Joins(c, network)));
        foreach (var target in named)
        {
            foreach (var caller in containers.Where(c => Mentions(c, target.Name)).Select(c => c.Service).Distinct())
                yield return $"service {caller} refers to the container {target.Name}, which will NOT resolve: write {target.Service} "
                    + "instead";
        }

        if (running.Count > 1 && named is [var first, ..])
            yield return $"the names of containers, such as {first.Name}, no longer resolve: use the names of their services";
        var closed = running.Where(c => !networks.Any(network => network.EnableIpv6 && Joins(c, network)))
            .SelectMany(c => c.Inspect.NetworkSettings.Ports.Values)
            .Where(bindings => bindings?.Any(binding => binding.HostIp is "" or "0.0.0.0") == true) // a port on [::] alone is relayed
            .SelectMany(bindings => bindings ?? []).Where(binding => binding.HostIp == "::").Select(binding => binding.HostPort)
            .OfType<string>().Distinct().ToList();
        if (closed.Count > 0)
            yield return $"these ports accept IPv6 clients only on nodes with the setting ipv6: {ImportText.Join(closed)}. "
                + "Enable that setting";
    }

    private static bool Joins(ComposeContainer container, Network network) =>
        container.Inspect.NetworkSettings.Networks.ContainsKey(network.Name);

    private static bool Mentions(ComposeContainer container, string name) =>
        container.Inspect.Config.Env.Concat(container.Inspect.Config.Cmd ?? []).Any(text => text.Contains(name, StringComparison.Ordinal));
}
