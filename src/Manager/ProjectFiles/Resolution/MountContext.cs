using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>The inputs that all plans for the mounts of one deploy share.</summary>
internal sealed class MountContext(string stack, StackPaths paths, StackMounts deployed)
{
    internal string Stack => stack;

    internal StackPaths Paths => paths;

    internal StackMounts Deployed => deployed;

    internal static bool IsAutoscaled(ServiceSpec service) => AutoscaleOptions.Effective(service)?.Max > 1;

    /// <summary>An autoscaled service has to be free to start anywhere, unless a volume keeps its replicas together anyway.</summary>
    internal static bool CanStayOnOneNode(ServiceSpec service) =>
        ReplicaSharing.FitsOneNode(service) && (!IsAutoscaled(service) || ReplicaSharing.IsAutoscaledOnOneNode(service));

    /// <summary>Null if the service is new.</summary>
    internal ServiceMounts? FindDeployed(ServiceSpec service) => deployed.Services.FirstOrDefault(known => known.Name == service.Name);

    /// <summary>The service's key in the file.</summary>
    internal string KeyOf(ServiceSpec service) => service.Name[Math.Min(service.Name.Length, stack.Length + 1)..];

    internal StatedSource? FindStated(string? key) => paths.Sources.FirstOrDefault(source => source.Key == key);

    /// <summary>The settings of a volume's mount in the file. They are empty if it has none.</summary>
    internal StatedSource FindPath(ServiceSpec service, Mount mount) =>
        FindStated(StatedSource.KeyOf(KeyOf(service), mount.Target)) ?? new("");

    internal Mount Volume(string name, string target, params IEnumerable<(string Name, string? Value)> labels) =>
        MountEdits.WithLabels(new() { Type = "volume", Source = name, Target = target }, labels.Append((StackSpec.NamespaceLabel, stack)));

    internal static IEnumerable<(string Name, string? Value)> Labels(StatedSource stated) => stated.Settings
        .Select(setting => (setting.Key, (string?)setting.Value)).Append((PathMounts.SharedLabel, stated.IsShared ? "true" : null));
}
