using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.ProjectFiles;

/// <summary>Builds the mounts that a deploy makes, and the names of their volumes.</summary>
public static class MountEdits
{
    private const int MaxSlugLength = 60;

    public static IReadOnlyList<Mount> MountsOf(ServiceSpec service) => service.TaskTemplate.ContainerSpec?.Mounts ?? [];

    public static ServiceSpec WithMounts(ServiceSpec service, IEnumerable<Mount> mounts) => service with
    {
        TaskTemplate = service.TaskTemplate with { ContainerSpec = service.TaskTemplate.ContainerSpec! with { Mounts = [.. mounts] } },
    };

    /// <summary>A label without a value is left out.</summary>
    public static Mount WithLabels(Mount mount, params IEnumerable<(string Name, string? Value)> labels)
    {
        var all = new SortedDictionary<string, string>(VolumeMounts.Labels(mount).ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in labels.Where(label => label.Value is not null))
            all[name] = value!;
        return all.Count == 0 ? mount : mount with { VolumeOptions = (mount.VolumeOptions ?? new()) with { Labels = all } };
    }

    /// <summary>A path as a part of a volume's name: <c>./data/db</c> gives <c>data-db</c>.</summary>
    public static string Slug(string path)
    {
        var words = path.Split('/').Select(part => part switch { "~" => "home", ".." => "parent", _ => part.Trim('.') })
            .Select(part => string.Concat(part.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' ? letter : '-')));
        var slug = string.Join('-', words.Where(word => word.Length > 0));
        return slug.Length == 0 ? "project" : slug[Math.Max(0, slug.Length - MaxSlugLength)..];
    }

    /// <summary>Tells apart the names of two paths with the same <see cref="Slug"/>.</summary>
    public static string Suffix(string path) => "-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(path)), 0, 3);
}
