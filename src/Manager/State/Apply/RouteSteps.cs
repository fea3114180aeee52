using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the rules of routes, which hold for every command that changes a spec or a setting.</summary>
internal static class RouteSteps
{
    /// <summary>Refuses the entry if it adds a conflict. A turn cannot: the control plane's rollback checks for itself.</summary>
    /// <param name="before">The state before the entry.</param>
    internal static void RefuseConflicts(Draft draft, ClusterState before, Command command)
    {
        if (draft.State.RouteIndex.IsEmpty || !draft.Has(ClusterCapabilities.Routes) || command is not (CreateService or UpdateService
            or RestoreService or DeployStack or RestoreStack or AdvanceDeploy or UpdateSwarm or SetRegistry))
            return;
        foreach (var (kind, message, service, member) in RouteChecks.Find(before, draft.State))
            draft.Refuse(kind, message, service is not null && command is DeployStack or RestoreStack ? $"services.{service}" : "", member);
    }

    /// <summary>Stock clients and older managers post the swarm's settings back without those of the proxies and of ACME.</summary>
    internal static SwarmSpec KeepSettings(Draft draft, SwarmSpec wanted, SwarmSpec old) => draft.Has(ClusterCapabilities.Routes)
        ? wanted with { Proxy = wanted.Proxy ?? old.Proxy, Acme = wanted.Acme is { Directory: "" } ? null : wanted.Acme ?? old.Acme }
        : wanted with { Proxy = old.Proxy, Acme = old.Acme };

    /// <summary>The names of the services whose routes need this secret.</summary>
    internal static IEnumerable<string> Users(Draft draft, StoredPayload stored) =>
        draft.Has(ClusterCapabilities.Routes) && draft.Secrets.ContainsKey(stored.Id)
            ? draft.State.RouteIndex.UsingSecret(stored.Content.Name).Select(service => service.Name)
            : [];
}
