using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Oidc.State;

/// <summary>Refuses settings and users with which nobody could log in.</summary>
internal static class OidcAdmission
{
    internal static IEnumerable<Problem> Check(ClusterState state, Command command) => command switch
    {
        UpdateSwarm { Spec.Oidc: not null } update => CheckSettings(state, update.Spec),
        CreateUser create => CheckUser(state, null, create.Spec),
        UpdateUser update => CheckUser(state, state.Users.GetValueOrDefault(update.Id)?.User.Spec, update.Spec),
        _ => [],
    };

    private static IEnumerable<Problem> CheckSettings(ClusterState state, SwarmSpec spec)
    {
        foreach (var problem in ClusterCapabilities.SingleSignOn.Check(state.Nodes.Values, "Oidc.Issuer"))
            yield return problem;
        if ((spec.Proxy?.Dashboard ?? state.Swarm?.Spec.Proxy?.Dashboard) is null or "")
        {
            yield return new("Oidc", "single sign-on needs the dashboard, at whose address browsers and terminals log in: "
                + "set --dashboard HOST, or --oidc-issuer none");
        }

        // The name is not repeated: it may be the client secret itself.
        if (spec.Oidc?.Secret is { } secret && state.SecretNamed(secret) is null)
            yield return new("Oidc.Secret", "there is no secret of that name: store the client secret with \"orch secret create NAME -\"");
    }

    private static IEnumerable<Problem> CheckUser(ClusterState state, UserSpec? old, UserSpec spec)
    {
        var beginsToUseOidc = spec.UsesOidc && old?.UsesOidc != true;
        if (beginsToUseOidc && state.Swarm?.Spec.Oidc is null)
            yield return new("", "the cluster has no provider yet: run \"orch swarm update --oidc-issuer URL --oidc-client ID\" first");
    }
}
