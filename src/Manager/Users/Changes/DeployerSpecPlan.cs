using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.Changes;

/// <summary>Completes a deployer's specs so that a service that the request leaves alone stays exactly as it is.</summary>
internal sealed class DeployerSpecPlan(ClusterState state, UserSpec user)
{
    private readonly DeployerScope scope = new(state, user);

    /// <summary>One for each service that keeps its image, or its own namespaces.</summary>
    private readonly List<string> warnings = [];

    internal Warned<UpdateService> Adjust(UpdateService update) => Adjust([update.Spec], specs => update with { Spec = specs[0] });

    internal Warned<DeployStack> Adjust(DeployStack deploy) =>
        Adjust([.. deploy.Spec.Services.Select(KeepNamespaces)], specs => deploy with { Spec = deploy.Spec with { Services = specs } });

    /// <summary>
    /// A shared namespace needs a grant, because it opens whatever an admin gives the other service later. Swarm ignores the keys, so a
    /// file with them is deployed without the grant too.
    /// </summary>
    private ServiceSpec KeepNamespaces(ServiceSpec spec)
    {
        var isStored = state.ServiceIndex.Named(spec.Name) is { } stored && JoinedServices.HasPidOrIpc(stored.Spec);
        var isAdded = JoinedServices.HasPidOrIpc(spec) && !isStored;
        if (!isAdded || UserGrants.Refuse(user, "the namespace of another service", UserGrants.HostNamespaces) is not { } refusal)
            return spec;
        warnings.Add($"{spec.Name}: pid and ipc are ignored: {refusal}");
        return JoinedServices.RemovePidAndIpc(spec);
    }

    /// <summary>The user's constraints go only into the services that change: they would restart and move the others.</summary>
    private Warned<T> Adjust<T>(IReadOnlyList<ServiceSpec> sent, Func<List<ServiceSpec>, T> build) where T : Command
    {
        var specs = sent.Select(KeepImage).ToList();
        if (user.Constraints is not { Count: > 0 })
            return new(build(specs), warnings);
        var next = CommandApplier.DryRun(state, build(specs) with { UserId = null });
        return new(build(specs.ConvertAll(spec => IsUnchanged(spec, next) ? spec : UserConstraints.AddTo(spec, user))), warnings);
    }

    private bool IsUnchanged(ServiceSpec spec, Applied next) => next.Outcome.Refusal is null
        && state.ServiceIndex.Named(spec.Name) is { } old && SpecEquivalence.IsSame(old.Spec, next.State.Services[old.Id].Spec);

    /// <summary>A tag that has moved is no change by the deployer, so it must not refuse the deploy.</summary>
    private ServiceSpec KeepImage(ServiceSpec spec)
    {
        if (state.ServiceIndex.Named(spec.Name) is not { Spec.TaskTemplate: var old } stored || !user.Owns(stored.Spec.Labels))
            return spec;
        if ((Parse(spec.TaskTemplate), Parse(old)) is not ({ } wanted, { } present))
            return spec;
        if ((wanted.Repository, wanted.Tag) != (present.Repository, present.Tag))
            return spec;
        if (wanted == present)
            return spec with { TaskTemplate = spec.TaskTemplate with { ImageDigest = old.ImageDigest } };
        if (HasStatedDigest(spec) || ServiceChangePolicy.MayChange(scope, stored))
            return spec;
        if (wanted.Digest is { } digest && digest != (present.Digest ?? old.ImageDigest))
            warnings.Add($"{spec.Name} keeps its image although the tag has moved: only a user with more rights can change this service");
        var task = spec.TaskTemplate with
        {
            ContainerSpec = spec.TaskTemplate.ContainerSpec! with { Image = old.ContainerSpec!.Image }, ImageDigest = old.ImageDigest,
            Placement = (spec.TaskTemplate.Placement ?? new()) with { Platforms = old.Placement?.Platforms ?? [] },
        };
        return spec with { TaskTemplate = task };
    }

    /// <summary>The file names the digest, or no file was read: then the deployer has asked for the other image.</summary>
    private static bool HasStatedDigest(ServiceSpec spec) =>
        spec.Labels.GetValueOrDefault(StackSpec.ImageLabel)?.Contains('@', StringComparison.Ordinal) != false;

    private static ImageReference? Parse(TaskSpec template) =>
        ImageReference.TryParse(template.ContainerSpec?.Image ?? "", out var name, out _) ? name : null;
}
