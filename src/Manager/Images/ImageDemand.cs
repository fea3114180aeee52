using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Images;

/// <summary>Follows the state by its differences, and knows which services, stacks and standbys need each image.</summary>
internal sealed class ImageDemand
{
    private readonly ImageIndex<ServiceId> services = new();
    private readonly ImageIndex<string> stacks = new();
    private readonly ImageIndex<string> volumes = new();

    internal IEnumerable<string> Images => services.Images.Union(stacks.Images, StringComparer.Ordinal);

    internal IReadOnlyCollection<string> NamedBy(ServiceId service) => services.NamedBy(service);

    internal ImageUsers UsersOf(string image) => new(services.Naming(image), volumes.Naming(image), stacks.Naming(image).Count > 0);

    /// <summary>Whether only old versions name the image. Its copies give way on a full disk, and are then not made again.</summary>
    internal bool IsOfOldVersion(ClusterState state, string image) =>
        !services.Naming(image).SelectMany(id => OldVersionImages.ListEssential(state, state.Services[id]))
            .Concat(stacks.Naming(image).SelectMany(stack => OldVersionImages.ListEssential(state, stack)))
            .Contains(image, StringComparer.Ordinal);

    /// <summary>Returns the images whose users have changed.</summary>
    internal HashSet<string> Follow(ClusterState before, ClusterState state)
    {
        var changed = new HashSet<string>(StringComparer.Ordinal);
        var edited = state.Volumes.ChangesSince(before.Volumes)
            .Where(change => change is not { Before: { } old, After: { } volume }
                || !old.Standbys.SequenceEqual(volume.Standbys) || !old.Users.SequenceEqual(volume.Users))
            .Select(change => change.Key).ToHashSet(StringComparer.Ordinal);
        // A service's history changes only with the service, and so do the versions of its tasks when an update ends.
        foreach (var (id, _, service) in state.Services.ChangesSince(before.Services))
        {
            changed.UnionWith(services.Set(id, service is null ? [] : ImageNames.For(state, service)));
            edited.UnionWith(state.VolumeIndex.UsedBy(id));
        }

        foreach (var name in state.StackHistories.ChangesSince(before.StackHistories).Select(change => change.Key)
            .Union(state.Deploys.ChangesSince(before.Deploys).Select(change => change.Key), StringComparer.Ordinal))
            changed.UnionWith(stacks.Set(name, ImageNames.ForStack(state, name)));
        foreach (var name in edited)
        {
            var uses = state.Volumes.GetValueOrDefault(name) is { Standbys.Count: > 0 } volume ? ImageNames.For(state, volume) : [];
            changed.UnionWith(volumes.Set(name, uses.Select(use => use.Image)));
            changed.UnionWith(volumes.NamedBy(name));
        }

        return changed;
    }
}
