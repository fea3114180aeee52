using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// Records the owners of volumes, built images and middlewares. A deployer's change gives its stack only names that begin with the
/// stack's, so neither a grant nor a label becomes ownership.
/// </summary>
internal static class OwnershipSteps
{
    /// <param name="before">The state before the entry.</param>
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        if (!draft.Has(ApplyChanges.Ownership))
            return;
        KeepRegistryFolder(draft, before, command);
        RankContainerNames(draft, before);
        IEnumerable<ServiceSpec> specs = command switch
        {
            CreateService create => [create.Spec],
            UpdateService { Rollback: false } update => [update.Spec],
            DeployStack deploy => deploy.Spec.Services,
            _ => [],
        };
        var isAdmin = command.UserId is null || before.Users.GetValueOrDefault(command.UserId)?.User.Spec.Role == UserRole.Admin;
        foreach (var spec in specs)
        {
            var mounted = before.ServiceIndex.Named(spec.Name) is { } old ? Volumes(old.Spec).Select(use => use.Name).ToList() : [];
            foreach (var use in Volumes(spec))
                ClaimVolume(draft, spec, use, isAdmin && !mounted.Contains(use.Name));
            ClaimMiddlewares(draft, spec);
            if (draft.State.Images.GetValueOrDefault(ImageNames.For(spec.TaskTemplate)) is { IsBuilt: true })
                ClaimImage(draft, spec, isAdmin);
        }
    }

    /// <summary>A manager has found that it built these images. It reports that after the deploy that names them.</summary>
    /// <remarks>It passes over all services, once for each deploy with new builds.</remarks>
    internal static void ClaimImages(Draft draft, IReadOnlySet<string> images)
    {
        var state = draft.State;
        foreach (var service in state.Services.Values.Where(service => IsBuilt(service.Spec)))
        {
            var repository = RepositoryIn(service.Spec);
            ClaimImage(draft, service.Spec, SpecAuthors.FindDeployer(state, service, spec => RepositoryIn(spec) == repository) is null);
        }

        foreach (var pending in state.Deploys.Values.Select(deploy => deploy.Pending).OfType<DeployStack>())
        {
            foreach (var spec in pending.Spec.Services.Where(IsBuilt))
                ClaimImage(draft, spec, SpecAuthors.FindDeployer(state, pending.By) is null);
        }

        bool IsBuilt(ServiceSpec spec) => images.Contains(ImageNames.For(spec.TaskTemplate));
    }

    /// <summary>
    /// The first entry with the capability gives the objects of older releases their owners; the images follow when the managers report
    /// them. An entry without the capability suspends the records, because other managers may apply it without them.
    /// </summary>
    internal static ClusterState Migrate(ClusterState state, ulong index, Command command)
    {
        var isInForce = ApplyChanges.Ownership.IsIn(command.Rules);
        if (isInForce == state.HasOwners || state.Swarm is null)
            return state;
        if (!isInForce)
            return state with { HasOwners = false };
        var draft = new Draft(state with { HasOwners = true }, index, command);
        var services = state.Services.Values.OrderBy(service => service.CreatedAt).ToList();

        // Names count first: in release 0.11.0, the label of a volume's record followed any mount of it.
        foreach (var service in services)
        {
            ClaimMiddlewares(draft, service.Spec);
            foreach (var use in Volumes(service.Spec))
                ClaimVolume(draft, service.Spec, use, isApproved: false);
        }

        foreach (var volume in state.Volumes.Values)
        {
            if (volume.Options is { } options && StackNames.FromLabels(options.Labels) is { } stack)
                ClaimFreeVolume(draft, volume.Name, stack);
        }

        foreach (var service in services)
        {
            foreach (var use in Volumes(service.Spec).Where(use => use.IsLabelled))
            {
                if (SpecAuthors.FindDeployer(state, service, spec => Volumes(spec).Contains(use)) is null)
                    ClaimFreeVolume(draft, use.Name, StackNames.FromLabels(service.Spec.Labels)!);
            }
        }

        return draft.State;
    }

    /// <summary>The named volumes of a service of a stack.</summary>
    internal static IEnumerable<VolumeUse> Volumes(ServiceSpec spec) =>
        from mount in StackNames.FromLabels(spec.Labels) is null ? [] : spec.TaskTemplate.ContainerSpec?.Mounts ?? []
        where mount is { Type: "volume", Source.Length: > 0 }
        select new VolumeUse(
            NameTemplates.Expand(mount.Source!, spec.Name),
            mount.VolumeOptions is { } options && StackNames.FromLabels(options.Labels) == StackNames.FromLabels(spec.Labels));

    /// <param name="isApproved">An admin has added the mount. That also passes a volume on whose stack no longer runs.</param>
    private static void ClaimVolume(Draft draft, ServiceSpec spec, VolumeUse use, bool isApproved)
    {
        var (stack, owners) = (StackNames.FromLabels(spec.Labels)!, Ownership.Find(draft.State, Ownership.Volume, use.Name));
        if (owners.Exists(owner => !isApproved || owner.Stack == stack || StackNames.HasServices(draft.State, owner.Stack))
            || !((isApproved && use.IsLabelled) || StackNames.FromName(draft.State, use.Name, stack) == stack))
            return;
        owners.ForEach(owner => draft.Remove(StoredKinds.Owners, owner.Key));
        Put(draft, new(Ownership.Volume, use.Name, stack));
    }

    private static void ClaimFreeVolume(Draft draft, string name, string stack)
    {
        if (Ownership.Find(draft.State, Ownership.Volume, name).Count == 0)
            Put(draft, new(Ownership.Volume, name, stack));
    }

    /// <summary>A service without a stack is an admin's. The empty name stands for it, which no deployer can have.</summary>
    private static void ClaimImage(Draft draft, ServiceSpec spec, bool isApproved)
    {
        var stack = StackNames.FromLabels(spec.Labels) ?? "";
        if (RepositoryIn(spec) is not { } repository || !(isApproved || StackNames.FromName(draft.State, repository, stack) == stack))
            return;
        var record = new Ownership(Ownership.Image, repository, stack);
        Put(draft, record);
        var known = draft.State.Owners[record.Key].Digests ?? [];
        if (draft.Has(ApplyChanges.ChangePlans) && ImageNames.For(spec.TaskTemplate).Split('@') is [_, var digest]
            && !known.Contains(digest, StringComparer.Ordinal))
            draft.Put(StoredKinds.Owners, record with { Digests = [.. known.TakeLast(Ownership.MaxDigests - 1), digest] });
    }

    private static void KeepRegistryFolder(Draft draft, ClusterState before, Command command)
    {
        var stack = command switch
        {
            RemoveStack remove => remove.Name,
            RemoveService remove when before.Services.GetValueOrDefault(remove.Id) is { } old => StackNames.FromLabels(old.Spec.Labels),
            _ => null,
        };
        if (stack is null || !draft.Has(ApplyChanges.StackPatterns) || StackLifetime.IsPreview(before, stack))
            return;
        if (StackNames.HasServices(before, stack) && PatternRights.ListRepositories(before, stack).Any())
            Put(draft, new(Ownership.RegistryFolder, stack, stack));
    }

    private static void RankContainerNames(Draft draft, ClusterState before)
    {
        if (!draft.Has(ApplyChanges.NameOwners))
            return;
        foreach (var (_, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (service is not null && ComposeContainerNames.FindStated(old) != ComposeContainerNames.FindStated(service))
                draft.Record(service with { ContainerNameRank = ComposeContainerNames.Rank(before, service, draft.Version.Index) });
        }
    }

    private static void ClaimMiddlewares(Draft draft, ServiceSpec spec)
    {
        foreach (var middleware in TraefikLabels.MiddlewaresOf(spec))
            Put(draft, new(Ownership.Middleware, middleware.Name, StackNames.FromLabels(spec.Labels) ?? ""));
    }

    private static string? RepositoryIn(ServiceSpec spec) =>
        ImageReference.TryParse(RegistryLogin.ImageOf(spec.TaskTemplate), out var image, out _) ? image!.FamiliarRepository : null;

    private static void Put(Draft draft, Ownership record)
    {
        if (!draft.State.Owners.ContainsKey(record.Key))
            draft.Put(StoredKinds.Owners, record);
    }

    /// <param name="IsLabelled">The mount has the label of its service's stack, as a volume that the stack's file declares.</param>
    internal sealed record VolumeUse(string Name, bool IsLabelled);
}
