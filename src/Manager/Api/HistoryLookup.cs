using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Finds the subjects whose history of usage a client wants.</summary>
public static class HistoryLookup
{
    public static Service? FindService(ClusterState state, string idOrName) =>
        state.Services.GetValueOrDefault(new(idOrName)) ?? state.ServiceIndex.Named(idOrName);

    /// <param name="name">A host for all its routes, or a host with a path for one of them.</param>
    public static IEnumerable<(ServiceId Service, string Host, string? Path)> FindRoutes(ClusterState state, string name)
    {
        var host = name.Split('/')[0];
        return from entry in state.RouteIndex.ByHost.GetValueOrDefault(host)?.AsEnumerable() ?? []
               from route in entry.Value
               where name == host || name == host + (route.PathOrPort() ?? "/")
               select (entry.Key, host, route.PathOrPort());
    }
}
