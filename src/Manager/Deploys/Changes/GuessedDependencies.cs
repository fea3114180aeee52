using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// A client of release 0.12.0 sends the databases that it has guessed for a migration as required, and later ones send them as optional.
/// That matters only when the migration runs, so it is no reason to run it.
/// </summary>
internal static class GuessedDependencies
{
    internal static DeployStack Keep(ClusterState state, DeployStack deploy)
    {
        var services = deploy.Spec.Services.Select(spec => Keep(spec, state.ServiceIndex.Named(spec.Name)?.Spec.Orch)).ToList();
        if (services.SequenceEqual(deploy.Spec.Services, ReferenceEqualityComparer.Instance))
            return deploy;
        var kept = deploy with { Spec = deploy.Spec with { Services = services } };
        var result = CommandApplier.DryRun(state, kept with { UserId = null });
        return result is { Outcome.Refusal: null, Changes.IsEmpty: true } ? kept : deploy;
    }

    private static ServiceSpec Keep(ServiceSpec spec, ServiceExtension? stored)
    {
        if (spec.Orch is not { RunsBeforeDeploy: true } own || stored is null)
            return spec;
        var differsOnlyInOptional = !stored.DependsOn.SequenceEqual(own.DependsOn)
            && stored.DependsOn.Select(need => need with { Optional = true }).SequenceEqual(own.DependsOn);
        return differsOnlyInOptional ? spec with { Orch = own with { DependsOn = stored.DependsOn } } : spec;
    }
}
