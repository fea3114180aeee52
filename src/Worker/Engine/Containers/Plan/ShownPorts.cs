namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Lists a container's published ports as the API shows them: once for each family in which they are open.</summary>
internal static class ShownPorts
{
    private const string AnyIpv4 = "0.0.0.0";
    private const string AnyIpv6 = "::";

    /// <returns>Ports with an address. The host's port is 0 where clients connect to the container's own address.</returns>
    internal static IEnumerable<StoredPort> List(IEnumerable<StoredPort> ports, IReadOnlyList<StoredEndpoint> endpoints)
    {
        var ipv4 = endpoints.Where(endpoint => endpoint.Address.Length > 0).ToList();
        var ipv6 = endpoints.Where(endpoint => endpoint.Gateway6 is not null).ToList();
        return ports.SelectMany(Show).Distinct();

        IEnumerable<StoredPort> Show(StoredPort port)
        {
            if (port.HostIp is not null)
            {
                yield return port;
                yield break;
            }

            if (port.Wildcard != AnyIpv6 || ipv6.Count == 0)
                yield return On(port, AnyIpv4, ipv4.Count > 0 && ipv4.TrueForAll(endpoint => endpoint.IsRouted));
            if (port.Wildcard == AnyIpv6 || (port.Wildcard is null && ipv6.Count > 0))
                yield return On(port, AnyIpv6, ipv6.Count > 0 && ipv6.TrueForAll(endpoint => endpoint.IsRouted6));
        }
    }

    private static StoredPort On(StoredPort port, string address, bool isRouted) =>
        new(port.Protocol, address, isRouted ? 0 : port.HostPort, port.ContainerPort);
}
