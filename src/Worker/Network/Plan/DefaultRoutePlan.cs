namespace Orchestrator.Worker.Network.Plan;

/// <summary>Selects the endpoint that has the default route.</summary>
internal static class DefaultRoutePlan
{
    /// <summary>Null if all networks are internal.</summary>
    internal static T? Choose<T>(IEnumerable<(T Endpoint, EndpointRequest Wanted, HostNetwork? Network)> endpoints)
        where T : class => endpoints
        .Where(one => one.Network is { Internal: false })
        .OrderByDescending(one => one.Wanted.GatewayPriority).ThenBy(one => one.Network!.Name, StringComparer.Ordinal)
        .Select(one => one.Endpoint).FirstOrDefault();
}
