using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// The volumes and images that services use. A name without a recorded owner that only other stacks use counts as theirs, even if it
/// begins like one of the deployer's.
/// </summary>
internal sealed class UsedNames
{
    private readonly HashSet<string> own = new(StringComparer.Ordinal), others = new(StringComparer.Ordinal);
    private readonly List<ImageReference> pinned = [];
    private readonly Dictionary<string, List<Service>> byRepository = new(StringComparer.Ordinal);
    private readonly List<string> ownVolumes = [], otherVolumes = [];
    private readonly bool isInApply;

    internal UsedNames(DeployerScope scope)
    {
        isInApply = scope.IsInApply;
        var state = scope.State;
        foreach (var service in state.Services.Values)
        {
            var (isOwn, template) = (scope.User.Owns(service.Spec.Labels), service.Spec.TaskTemplate.WithPinnedImage());
            var uses = isOwn ? own : others;
            foreach (var mount in template.ContainerSpec?.Mounts ?? [])
                (isOwn ? ownVolumes : otherVolumes).Add(NameTemplates.Expand(mount.Source ?? "", service.Spec.Name));
            if (!ImageReference.TryParse(template.ContainerSpec?.Image ?? "", out var image, out _))
                continue;
            uses.Add($"image {image!.Repository}");
            if (isOwn || state.LoginOf(service) is not null)
                uses.Add($"login {image.Repository}");
            if (!isOwn && image.Digest is not null)
                pinned.Add(image);
            if (!service.PendingDelete && !byRepository.TryAdd(ImagePolicy.Identify(scope, image), [service]))
                byRepository[ImagePolicy.Identify(scope, image)].Add(service);
        }

        if (!scope.IsInApply)
        {
            AddEarlierImages(scope);
            AddPrivateImages(scope);
        }
    }

    internal bool IsOwnDigest(string digest) => own.Contains($"digest {digest}");

    /// <param name="name">The result of <see cref="NameTemplates.Expand"/>.</param>
    internal bool IsForeignVolume(string name)
    {
        var pattern = NameTemplates.Generalize(name);
        if (isInApply)
            return Similar(otherVolumes).Any() && !Similar(ownVolumes).Any();
        return Similar(otherVolumes).Any(used => NameTemplates.Overlap(used, name))
            && !Similar(ownVolumes).Any(used => NameTemplates.Covers(used, name));

        IEnumerable<string> Similar(List<string> names) => names.Where(used => NameTemplates.Generalize(used) == pattern);
    }

    internal bool IsForeignImage(ImageReference image) => IsForeign($"image {image.Repository}");

    /// <summary>Nodes keep an image that they pulled with another stack's login, and would run it without asking the registry.</summary>
    internal bool HasForeignLogin(ImageReference image) => IsForeign($"login {image.Repository}");

    /// <summary>The names under which the cluster knows the digest.</summary>
    internal IEnumerable<ImageReference> ListWithDigest(string digest) => pinned.Where(image => image.Digest == digest);

    /// <param name="repository">The result of <see cref="ImagePolicy.Identify"/>.</param>
    internal IReadOnlyList<Service> ListRunning(string repository) => byRepository.GetValueOrDefault(repository) ?? [];

    /// <summary>Hosts keep the images of every version that a rollback can bring back, and for a time those of a removed stack.</summary>
    private void AddEarlierImages(DeployerScope scope)
    {
        var state = scope.State;
        var recorded = state.Owners.Values.SelectMany(owner => (owner.Digests ?? []).Select(digest => $"{owner.Name}@{digest}"));
        foreach (var name in ImageNames.ListAll(state).Concat(recorded))
        {
            if (ImageReference.TryParse(name, out var image, out _) && image!.Digest is not null)
                pinned.Add(image);
        }

        // Only a built image has an owner. An admin may have given the stack a foreign image, whose digest stays foreign.
        var built = state.Owners.Values.Where(owner => owner.Kind == Ownership.Image && scope.User.HasStack(owner.Stack)).ToList();
        own.UnionWith(built.SelectMany(owner => owner.Digests ?? []).Select(digest => $"digest {digest}"));
        var deployed = PatternRights.ListStacks(state, scope.User).SelectMany(stack => ImageNames.ForStack(state, stack))
            .Select(name => name.Split('@'));
        own.UnionWith(deployed.Where(parts => parts.Length == 2 && ImageReference.TryParse(parts[0], out var image, out _)
            && (built.Exists(owner => owner.Name == image!.FamiliarRepository) || ImagePolicy.IsOwn(scope, image!)))
            .Select(parts => $"digest {parts[1]}"));
    }

    /// <summary>The login of a deploy is not stored, so only the image's record says that other stacks have needed one.</summary>
    private void AddPrivateImages(DeployerScope scope)
    {
        var state = scope.State;
        if (!state.Images.Values.Any(record => record.IsPrivate))
            return;
        var stacks = ImageNames.ListStacks(state).Where(stack => !scope.User.HasStack(stack));
        var foreign = state.Services.Values.Where(service => !scope.User.Owns(service.Spec.Labels))
            .SelectMany(service => ImageNames.For(state, service)).Concat(stacks.SelectMany(stack => ImageNames.ForStack(state, stack)));
        foreach (var name in foreign.Where(name => state.Images.GetValueOrDefault(name) is { IsPrivate: true }))
        {
            if (ImageReference.TryParse(name, out var image, out _))
                others.Add($"login {image!.Repository}");
        }
    }

    private bool IsForeign(string key) => others.Contains(key) && !own.Contains(key);
}
