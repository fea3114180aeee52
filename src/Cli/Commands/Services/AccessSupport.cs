using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>Checks <c>allow</c> and TCP routes against a cluster that is not upgraded yet. An older manager names no reason.</summary>
internal static class AccessSupport
{
    /// <summary>
    /// Refuses stated rules and TCP routes. A port's implied rule gets a warning instead, because a file of the last release has to deploy
    /// during an upgrade. Returns the specs without the rules that an older manager would refuse.
    /// </summary>
    internal static async Task<IReadOnlyList<ServiceSpec>> FitAsync(
        Invocation call, IReadOnlyList<ServiceSpec> specs, CancellationToken stop)
    {
        var needed = ListNeeded(specs).ToList();
        var implying = specs.Where(ImpliesRules).Select(spec => spec.Name).ToList();
        if (needed.Count + implying.Count == 0)
            return specs;
        var nodes = await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop);
        if (needed.SelectMany(capability => capability.Check(nodes)).FirstOrDefault() is { } refusal)
            throw new CommandException(refusal.Message);
        if (ClusterCapabilities.AccessRules.Check(nodes) is not [var problem, ..])
            return specs;
        var storesRules = ClusterCapabilities.StoredAccess.Check(nodes).Count == 0;
        var until = storesRules ? "on each older node until its upgrade" : "until you deploy again after the upgrade";
        var names = string.Join(", ", implying);
        await call.WarnAsync([$"WARNING: the published ports of {names} are open to all clients {until}: {problem.Message}"]);
        return storesRules ? specs : [.. specs.Select(spec => ImpliesRules(spec) ? WithoutPortRules(spec) : spec)];
    }

    internal static async Task<ServiceSpec> FitAsync(Invocation call, ServiceSpec spec, CancellationToken stop) =>
        (await FitAsync(call, [spec], stop))[0];

    private static IEnumerable<ClusterCapability> ListNeeded(IReadOnlyList<ServiceSpec> specs)
    {
        if (specs.Any(AccessValidation.StatesRules))
            yield return ClusterCapabilities.AccessRules;
        if (specs.SelectMany(spec => spec.Orch?.Routes ?? []).Any(route => route.IsTcp()))
            yield return ClusterCapabilities.TcpRoutes;
    }

    private static bool ImpliesRules(ServiceSpec spec) => (spec.EndpointSpec?.Ports ?? []).Any(AllowedClients.IsImplied);

    private static ServiceSpec WithoutPortRules(ServiceSpec spec) =>
        spec with { EndpointSpec = spec.EndpointSpec! with { Ports = [.. spec.EndpointSpec.Ports.Select(p => p with { Allow = [] })] } };
}
