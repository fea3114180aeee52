using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Decides which images a deployer may use and name. A stack has the names <c>STACK_…</c> on the hosts, and the repositories <c>STACK</c>
/// and <c>STACK/…</c> in the cluster's registry, and the built images that it has deployed. Nodes pull all of these without a login.
/// </summary>
internal static class ImagePolicy
{
    /// <summary>The reason why the deployer may not run or read the image; null if it may.</summary>
    /// <param name="hostNames">The names under which a host has the content of the reference.</param>
    internal static string? RefuseUse(DeployerScope scope, string reference, IEnumerable<string>? hostNames = null)
    {
        // A host takes such a text for the beginning of an id.
        if (reference.All(char.IsAsciiHexDigit) || !ImageReference.TryParse(reference, out var image, out _)
            || image!.FamiliarRepository == "sha256")
            return $"'{reference}' must be the name of an image, with its tag: an id could be that of another stack's image";
        if (!IsOpen(scope, image) || (scope.IsInApply && IsForeignDigestInApply(scope, image)))
        {
            return UserGrants.Refuse(
                scope.User, $"the image {image.FamiliarRepository} is not one of the user's stacks, and", Grant(image));
        }

        return scope.IsInApply ? null : RefuseDigest(scope, reference, image, hostNames ?? []);
    }

    /// <summary>
    /// Whether a manager's lookup of the name shows that the deployer has the content. Any other registry could claim a digest without
    /// having it.
    /// </summary>
    internal static bool IsProvedByLookup(DeployerScope scope, ImageReference image) =>
        image.Domain == RegistryNames.Hub && IsOpen(scope, image);

    /// <summary>The reason why the deployer may not build, tag or push an image under this name; null if it may.</summary>
    internal static string? RefuseName(DeployerScope scope, string reference)
    {
        if (!ImageReference.TryParse(reference, out var image, out var problem))
            return problem;
        var (name, grant) = (image!.FamiliarRepository, $"{UserGrants.Build}:{image.FamiliarRepository}");
        var isOfOtherStack = scope.Used.IsForeignImage(image) || HasOtherOwner(scope, image);
        if (IsOwn(scope, image) && !isOfOtherStack)
            return RefuseReplacing(scope, Identify(scope, image), name, grant);
        var subject = $"the name {name} is not one of the user's, such as {scope.User.Stacks[0].Replace('*', '1')}_app,";

        // The usual cause is production's file under another stack's name, so the grant would be the wrong advice.
        return isOfOtherStack && !UserGrants.Allow(scope.User, grant)
            ? $"{subject} and another stack would run this image: choose another name"
            : UserGrants.Refuse(scope.User, $"{subject} and", grant);
    }

    /// <summary>As <see cref="RefuseName"/>, for a repository that the deployer's token at the cluster's registry allows.</summary>
    internal static string? RefusePush(DeployerScope scope, string repository)
    {
        var isGranted = scope.User.Grants.Any(grant => UserRegistryTokens.ReadGrant(scope.State.Registry?.Spec, grant) is { } right
            && right.Allows(RegistryAccess.Push, repository));
        var grant = FormattableString.Invariant($"{UserGrants.Build}:localhost:{scope.State.Registry?.Spec?.Port}/{repository}");
        return isGranted ? null : RefuseReplacing(scope, $"/{repository}", repository, grant);
    }

    /// <summary>
    /// The reason why the deployer may not deploy a name that nobody has resolved; null if it may. Another stack could build an image of
    /// that name later, and the deployer's tasks would then get it.
    /// </summary>
    internal static string? RefuseUnresolved(DeployerScope scope, ImageReference image) =>
        image.Domain != RegistryNames.Hub || IsOwn(scope, image) || IsGranted(scope, image) ? null
        : RefuseUse(scope, image.FamiliarRepository) is { } refusal ? refusal
        : UserGrants.Refuse(
            scope.User, $"neither this manager nor Docker Hub has the image {image.Familiar}, and such a name without a digest",
            Grant(image));

    /// <summary>The repository, equal for all host names of the cluster's registry.</summary>
    internal static string Identify(DeployerScope scope, ImageReference image) =>
        MayBeClusterRegistry(scope.State.Registry?.Spec, image.Domain) ? $"/{image.Path}" : image.Repository;

    /// <summary>Whether nodes may take the domain for the cluster's registry. They know more of their own names than the state.</summary>
    internal static bool MayBeClusterRegistry(RegistrySpec? registry, string domain)
    {
        if (registry is null)
            return false;
        var colon = domain.LastIndexOf(':');
        var port = colon >= 0 && int.TryParse(domain.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var number) ? number : (int?)null;
        return ((port ?? 443) == registry.Port && domain != RegistryNames.Hub)
            || string.Equals(port is null ? domain : domain[..colon], registry.Route, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>
    /// A service runs the deployer's program after its next update, so the deployer must be allowed to enter that service. One with a
    /// digest need not have the deployer's constraints yet, because the deploy of the new image adds them.
    /// </summary>
    private static string? RefuseReplacing(DeployerScope scope, string repository, string name, string grant)
    {
        var unconstrained = scope.User.Constraints is null ? scope : new(scope.State, scope.User with { Constraints = null });
        var other = scope.Used.ListRunning(repository).FirstOrDefault(service =>
            !ServicePolicy.MayEnter(HasDigest(service) ? unconstrained : scope, service));
        if (other is null)
            return null;
        var subject = scope.User.Owns(other.Spec.Labels) ? $"service {other.Spec.Name}, which has more rights than the user,"
            : "another stack";
        return UserGrants.Refuse(scope.User, $"{subject} runs {name}, so that name", grant);

        static bool HasDigest(Service service) => ServiceDiff.ImageOf(service.Spec).Contains('@', StringComparison.Ordinal);
    }

    /// <summary>
    /// Hosts find content by its digest, under whatever name, and pass it on to each other. So the right to a name does not cover a digest
    /// that is known only under names of other stacks.
    /// </summary>
    private static string? RefuseDigest(DeployerScope scope, string reference, ImageReference image, IEnumerable<string> hostNames)
    {
        if (image.Digest is null || HasContent(scope, reference, image))
            return null;
        var names = scope.Used.ListWithDigest(image.Digest).Concat(hostNames.Select(ImageReference.Parse)).ToList();
        return names is [var owner, ..] && !names.Exists(name => IsOpen(scope, name))
            ? UserGrants.Refuse(
                scope.User, $"the digest of {image.FamiliarRepository} is that of {owner.FamiliarRepository}, which", Grant(owner))
            : null;
    }

    private static bool IsForeignDigestInApply(DeployerScope scope, ImageReference image) => image.Digest is not null
        && !IsGranted(scope, image)
        && scope.Used.ListWithDigest(image.Digest).Any(other => other.Repository != image.Repository && !IsOpen(scope, other));

    /// <summary>The deployer has the content in another way, so the digest gives away nothing of another stack.</summary>
    private static bool HasContent(DeployerScope scope, string reference, ImageReference image) =>
        scope.OwnImages.Contains(reference, StringComparer.Ordinal) || scope.Used.IsOwnDigest(image.Digest!)
        || (MayBeClusterRegistry(scope.State.Registry?.Spec, image.Domain)
            && scope.State.Repositories.GetValueOrDefault(image.Path)?.Find(image.Digest!) is not null);

    private static bool IsOpen(DeployerScope scope, ImageReference image) => IsGranted(scope, image) || !IsForeign(scope, image);

    private static string Grant(ImageReference image) => $"{UserGrants.Image}:{image.FamiliarRepository}";

    private static bool IsGranted(DeployerScope scope, ImageReference image) =>
        UserGrants.Allow(scope.User, Grant(image)) || UserGrants.Allow(scope.User, $"{UserGrants.Build}:{image.FamiliarRepository}");

    private static bool IsPlainName(ImageReference image) => !image.FamiliarRepository.Contains('/', StringComparison.Ordinal);

    internal static bool IsOwn(DeployerScope scope, ImageReference image) => IsPlainName(image)
        ? scope.OwnsName(image.FamiliarRepository)
        : MayBeClusterRegistry(scope.State.Registry?.Spec, image.Domain) && scope.User.HasStack(image.Path.Split('/')[0]);

    private static bool HasOtherOwner(DeployerScope scope, ImageReference image) =>
        Ownership.Find(scope.State, Ownership.Image, image.FamiliarRepository) is [_, ..] owners
        && !owners.Exists(owner => scope.User.HasStack(owner.Stack));

    private static bool IsForeign(DeployerScope scope, ImageReference image)
    {
        if (HasOtherOwner(scope, image) || (image.Domain == PathMounts.Registry && !scope.IsInApply))
            return true;
        if (IsPlainName(image))
        {
            return scope.StackOf(image.FamiliarRepository) is { } stack
                && (!scope.User.HasStack(stack) || scope.Used.IsForeignImage(image));
        }

        var registry = scope.State.Registry?.Spec;
        return MayBeClusterRegistry(registry, image.Domain)
            ? !IsOwn(scope, image) && !registry!.Mirrors.Any(mirror => mirror.Folder == image.Path.Split('/')[0])
            : scope.Used.HasForeignLogin(image);
    }
}
