using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The volumes with <see cref="PathMounts.PlacementLabel"/>. Lists omit them, and messages name their path or group.</summary>
public static class PlacementVolumes
{
    public static bool HasLabel(IReadOnlyDictionary<string, string>? labels) => labels?.ContainsKey(PathMounts.PlacementLabel) == true;

    extension(OwnedVolume volume)
    {
        public bool IsPlacement => HasLabel(volume.Options?.Labels);

        /// <summary>It has no data, and only keeps its users on one node. So it can begin again on any.</summary>
        public bool IsGroupPlacement => volume.Options?.Labels.GetValueOrDefault(PathMounts.PlacementLabel) == PathMounts.GroupPlacement;

        /// <summary>The path of the primary with which its users stay; null if it stands for none.</summary>
        public string? NodePath => volume.Options?.Labels.GetValueOrDefault(PathMounts.PlacementLabel) == PathMounts.PathPlacement
            ? volume.Options.Labels.GetValueOrDefault(PathMounts.PathLabel)
            : null;

        /// <summary>The words for it in a sentence. Only a command has the name of a placement volume.</summary>
        public string Title => volume switch
        {
            { NodePath: { } path } => $"the path {path}",
            { IsPlacement: false } => $"volume {volume.Name}",
            _ when volume.Options!.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack) => $"a group of services of stack {stack}",
            _ => "a group of services",
        };
    }
}
