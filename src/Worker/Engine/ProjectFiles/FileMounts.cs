using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Worker.Engine.ProjectFiles;

/// <summary>The mounts of a new container, with the files of its stack as read-only binds.</summary>
/// <param name="ImageIds">The images that the container has to hold: those that it mounts, and those that fill its volumes.</param>
internal sealed record FileMounts(IReadOnlyList<Mount> Mounts, IReadOnlyList<string> ImageIds)
{
    /// <summary>Downloads the images that this host lacks, so that the start need not.</summary>
    /// <exception cref="ImageException">No node has an image, or it is not of the container's stack.</exception>
    internal static async Task<FileMounts> ResolveAsync(
        FileImages? images, IReadOnlyList<Mount> mounts, ContainerConfig config, CancellationToken stop)
    {
        if (images is null || !config.Labels.TryGetValue(StackSpec.NamespaceLabel, out var stack))
            return new(mounts, []);
        var (opened, ids) = (new Dictionary<string, FileImage>(StringComparer.Ordinal), new List<string>());
        foreach (var name in mounts.Select(PathMounts.ImageOf).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            using var files = await images.OpenPackedAsync(name, stack, stop);
            ids.Add(files.Image.Id);
            if (mounts.Any(mount => mount.Type == PathMounts.FilesType && mount.Source == name))
                opened[name] = await images.OpenAsync(name, stack, stop);
        }

        return new([.. mounts.Select(mount => mount.Type == PathMounts.FilesType ? AsBind(mount, opened) : mount)], ids);
    }

    private static Mount AsBind(Mount mount, Dictionary<string, FileImage> opened)
    {
        var subpath = mount.VolumeOptions?.Subpath ?? "";

        // The kernel would follow a link on the host.
        if (opened.GetValueOrDefault(mount.Source ?? "") is not { } image
            || !image.Manifest.Entries.Any(entry => entry.Name == subpath && entry.Kind != FileEntryKind.Link))
            throw new InvalidContainerException("HostConfig.Mounts", $"the files at {mount.Target} have no '{subpath}'");
        return new() { Type = "bind", Source = Path.Combine(image.Folder, subpath), Target = mount.Target, ReadOnly = true };
    }
}
