using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Checks a deployer's change of a service. The deployer needs a grant for what the change adds, alters or removes. A change of the service
/// is a change of its program, so it needs the rights of the container too: a new image would get the files that an admin gave to the old.
/// </summary>
/// <param name="old">Null for a new service.</param>
internal sealed class ServiceChangePolicy(DeployerScope scope, ClusterState after, Service? old, Service service)
{
    internal static bool MayChange(DeployerScope scope, Service service) =>
        !new ServicePolicy(scope, scope.State, WithoutSettings(service)).CheckContainer().Any()
        && ImagePolicy.RefuseUse(scope, RegistryLogin.ImageOf(service.Spec.TaskTemplate)) is null;

    internal IEnumerable<Problem> Check()
    {
        if (old is not null && SpecEquivalence.IsSame(old.Spec, service.Spec))
            return [];
        var present = new ServicePolicy(scope, after, WithoutSettings(service));
        List<Problem> added = [.. present.CheckAccess(), .. present.CheckImage(), .. present.CheckInterface(old, scope.State)];
        if (old is null)
            return [.. added, .. present.CheckNames(), .. VolumeSettingPolicy.Check(scope, after, old, service)];
        var former = new ServicePolicy(scope, scope.State, WithoutSettings(old));
        var removed = former.CheckContainer().Concat(former.CheckInterface(service, after)).Except(added);
        return
        [
            .. added, .. present.CheckNames().Except(former.CheckNames()), .. VolumeSettingPolicy.Check(scope, after, old, service),
            .. removed.Select(problem => problem with { Message = $"also to remove it, {problem.Message}" }),
        ];
    }

    private static Service WithoutSettings(Service service) =>
        service with { Spec = service.Spec with { TaskTemplate = VolumeMounts.WithoutSettings(service.Spec.TaskTemplate) } };
}
