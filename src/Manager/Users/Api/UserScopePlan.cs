using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Lists what a deployer may change, with the rules that judge its requests. Passes over all volumes and secrets.</summary>
internal static class UserScopePlan
{
    internal static UserScope Describe(ClusterState state, UserSpec deployer)
    {
        var scope = new DeployerScope(state, deployer);
        List<string> stacks = [.. PatternRights.ListStacks(state, scope.User).Where(stack => !stack.EndsWith('*'))];

        // An update gets the deployer's constraints, so a service that lacks them is not restricted.
        var unconstrained = new DeployerScope(state, scope.User with { Constraints = null });
        var mayChangeBackups = UserGrants.Allow(scope.User, UserGrants.Backups);
        return new()
        {
            Stacks = stacks,
            Volumes = [.. state.Volumes.Keys.Where(scope.HasVolume)],
            RestrictedServices =
            [
                .. from service in stacks.SelectMany(state.ServiceIndex.InStack)
                   where !ServicePolicy.MayEnter(unconstrained, service)
                   select service.Id.Value,
            ],
            RestrictedSecrets =
            [
                .. from secret in state.Secrets.Values
                   where !mayChangeBackups && scope.User.Owns(secret.Spec.Labels) && scope.OpensBackups(secret)
                   select secret.Id,
            ],
        };
    }
}
