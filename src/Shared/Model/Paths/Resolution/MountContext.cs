using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Paths.Resolution;

/// <summary>The inputs that all plans for the mounts of one deploy share, and the messages that they leave for the user.</summary>
internal sealed class MountContext(string stack, StackPaths paths, StackMounts deployed)
{
    private const int MaxSlugLength = 60;

    internal string Stack => stack;

    internal StackPaths Paths => paths;

    internal StackMounts Deployed => deployed;

    /// <summary>Each says what a path or a service has become.</summary>
    internal List<string> Lines { get; } = [];

    internal List<string> Warnings { get; } = [];

    /// <summary>Each refuses the deploy.</summary>
    internal List<string> Problems { get; } = [];

    internal static IReadOnlyList<Mount> MountsOf(ServiceSpec service) => service.TaskTemplate.ContainerSpec?.Mounts ?? [];

    internal static ServiceSpec WithMounts(ServiceSpec service, IEnumerable<Mount> mounts) => service with
    {
        TaskTemplate = service.TaskTemplate with { ContainerSpec = service.TaskTemplate.ContainerSpec! with { Mounts = [.. mounts] } },
    };

    internal static bool IsAutoscaled(ServiceSpec service) => AutoscaleOptions.Effective(service)?.Max > 1;

    /// <summary>An autoscaled service has to be free to start anywhere, unless a volume keeps its replicas together anyway.</summary>
    internal static bool CanStayOnOneNode(ServiceSpec service) =>
        ReplicaSharing.FitsOneNode(service) && (!IsAutoscaled(service) || ReplicaSharing.IsAutoscaledOnOneNode(service));

    /// <summary>A path as a part of a volume's name: <c>./data/db</c> gives <c>data-db</c>.</summary>
    internal static string Slug(string path)
    {
        var words = path.Split('/').Select(part => part switch { "~" => "home", ".." => "parent", _ => part.Trim('.') })
            .Select(part => string.Concat(part.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' ? letter : '-')));
        var slug = string.Join('-', words.Where(word => word.Length > 0));
        return slug.Length == 0 ? "project" : slug[Math.Max(0, slug.Length - MaxSlugLength)..];
    }

    /// <summary>Tells apart the names of two paths with the same <see cref="Slug"/>.</summary>
    internal static string Suffix(string path) => "-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(path)), 0, 3);

    /// <summary>Null if the service is new.</summary>
    internal ServiceMounts? FindDeployed(ServiceSpec service) => deployed.Services.FirstOrDefault(known => known.Name == service.Name);

    /// <summary>The service's key in the file.</summary>
    internal string KeyOf(ServiceSpec service) => service.Name[Math.Min(service.Name.Length, stack.Length + 1)..];

    internal StatedSource? FindStated(string? key) => paths.Sources.FirstOrDefault(source => source.Key == key);

    /// <summary>The settings of a volume's mount in the file. They are empty if it has none.</summary>
    internal StatedSource FindPath(ServiceSpec service, Mount mount) =>
        FindStated(StatedSource.KeyOf(KeyOf(service), mount.Target)) ?? new("");

    /// <summary>A label without a value is left out.</summary>
    internal static Mount WithLabels(Mount mount, params IEnumerable<(string Name, string? Value)> labels)
    {
        var all = new SortedDictionary<string, string>(VolumeMounts.Labels(mount).ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in labels.Where(label => label.Value is not null))
            all[name] = value!;
        return all.Count == 0 ? mount : mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { Labels = all } };
    }

    internal Mount Volume(string name, string target, params IEnumerable<(string Name, string? Value)> labels) =>
        WithLabels(new() { Type = "volume", Source = name, Target = target }, labels.Append((StackSpec.NamespaceLabel, stack)));

    internal static IEnumerable<(string Name, string? Value)> Labels(StatedSource stated) => stated.Settings
        .Select(setting => (setting.Key, (string?)setting.Value)).Append((PathMounts.SharedLabel, stated.IsShared ? "true" : null));
}
