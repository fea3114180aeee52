using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>The stored logins with which the lookup of an image may be repeated, as an update of their services would use them.</summary>
public static class LookupLogins
{
    /// <param name="deployer">Null for an admin. A deployer gets the logins of its own services only.</param>
    public static IEnumerable<RegistryAuth> List(ClusterState state, IEnumerable<string> services, string image, UserSpec? deployer) =>
        services.Select(state.ServiceIndex.Named).OfType<Service>().Where(service => deployer?.Owns(service.Spec.Labels) != false)
            .Select(state.LoginOf).OfType<RegistryAuth>().Where(login => !login.IsEmpty && login.IsFor(image)).Distinct();
}
