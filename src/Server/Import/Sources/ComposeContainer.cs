using System.Collections.Frozen;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import.Sources;

/// <summary>A container of a Compose project.</summary>
/// <param name="Image">The settings of its image, which Docker has merged into the container's.</param>
internal sealed record ComposeContainer(ContainerInspect Inspect, ContainerConfig Image)
{
    /// <summary>The values of its secrets, by their paths in the container.</summary>
    public IReadOnlyDictionary<string, byte[]> Secrets { get; init; } = FrozenDictionary<string, byte[]>.Empty;

    /// <summary>The names that its anonymous volumes get, by their paths in the container.</summary>
    public IReadOnlyDictionary<string, string> VolumeNames { get; init; } = FrozenDictionary<string, string>.Empty;

    public bool HasGpus { get; init; }

    internal string Service => Inspect.Config.Labels[ComposeLabels.Service];

    internal string Name => Inspect.Name.TrimStart('/');

    /// <summary>It has a <c>container_name</c>, and not a name such as <c>notes-db-1</c>.</summary>
    internal bool HasChosenName => !Name.Replace('_', '-')
        .StartsWith($"{Inspect.Config.Labels[ComposeLabels.Project]}-{Service}-".Replace('_', '-'), StringComparison.Ordinal);
}

/// <summary>The labels that Compose gives to its objects.</summary>
internal static class ComposeLabels
{
    internal const string Project = Prefix + "project", Service = Prefix + "service", DependsOn = Prefix + "depends_on";

    private const string Prefix = "com.docker.compose.";

    /// <summary>Whether the container belongs to a service of the project, and not to a <c>docker compose run</c>.</summary>
    internal static bool IsMember(IReadOnlyDictionary<string, string> labels, string project) =>
        labels.GetValueOrDefault(Project) == project && labels.ContainsKey(Service)
            && labels.GetValueOrDefault(Prefix + "oneoff") != "True";

    /// <summary>The user's labels and that of the stack. An object of another project, or of none, is external and gets no label.</summary>
    internal static IReadOnlyDictionary<string, string> ForStack(IReadOnlyDictionary<string, string> labels, string project) =>
        labels.GetValueOrDefault(Project) != project ? FrozenDictionary<string, string>.Empty : StackConversion.Labelled(
            labels.Where(l => !l.Key.StartsWith(Prefix, StringComparison.Ordinal) && l.Key != "com.docker.volume.anonymous")
                .ToDictionary(StringComparer.Ordinal),
            project);
}
