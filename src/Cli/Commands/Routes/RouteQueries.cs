using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>Asks a manager for the cluster's routes.</summary>
internal static class RouteQueries
{
    internal const string All = "/orch/routes";

    /// <summary>False if the service has no routes, whatever the cluster's settings are. The manager need not be asked then.</summary>
    internal static bool MayHaveRoutes(Service service) =>
        service.Spec.Orch is { Routes.Count: > 0 } || RouteLabels.AreUsedBy(service.Spec) || TraefikLabels.AreUsedBy(service.Spec);

    /// <summary>Empty if the daemon is Docker's, or if a proxy in front of the API hides them.</summary>
    internal static async Task<IReadOnlyList<RouteOverview>> RoutesAsync(this EngineClient client, CancellationToken stop)
    {
        try
        {
            return await client.GetAsync<IReadOnlyList<RouteOverview>>(All, stop);
        }
        catch (EngineException e) when (e.Status is 403 or 404)
        {
            return [];
        }
    }

    /// <summary>The root certificate for private host names, in PEM.</summary>
    internal static Task<string> PrivateRootAsync(this EngineClient client, CancellationToken stop) =>
        client.SendRawAsync(HttpMethod.Get, $"{All}/ca", null, static pem => Encoding.ASCII.GetString(pem), stop);

    /// <summary>Names Traefik's labels that are not understood, also those of services that get no route at all.</summary>
    internal static async Task<IReadOnlyList<string>> LabelWarningsAsync(
        this EngineClient client, ProxyConfig? config, CancellationToken stop)
    {
        if (config is not { TraefikLabels: true })
            return [];
        var specs = (await client.GetAsync<IReadOnlyList<Service>>("/services", stop)).Select(service => service.Spec).ToList();
        var middlewares = specs.SelectMany(TraefikLabels.MiddlewaresOf).ToLookup(section => section.Name, StringComparer.Ordinal);
        return
        [
            .. specs.OrderBy(spec => spec.Name, StringComparer.Ordinal).SelectMany(
                spec => RouteLabels.Effective(spec, config, name => middlewares[name]).Problems.Select(p => $"WARNING: {spec.Name}: {p}")),
        ];
    }
}
