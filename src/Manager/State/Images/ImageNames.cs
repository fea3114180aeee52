using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Manager.State.Images;

/// <summary>The images that stored objects name, as tasks get them.</summary>
internal static class ImageNames
{
    private const int ShortDigestLength = 20;

    internal static string For(TaskSpec template) => RegistryLogin.ImageOf(template.WithPinnedImage());

    /// <summary>The image of the template's container, and those that hold the files of its mounts.</summary>
    internal static IEnumerable<string> All(TaskSpec template) => PathMounts.Images(template).Prepend(For(template));

    /// <summary>Those of the service's spec and tasks, and of the versions that a rollback can bring back.</summary>
    internal static IEnumerable<string> For(ClusterState state, Service service) => For(
        (state.ServiceHistories.GetValueOrDefault(service.Id)?.Revisions ?? []).Select(revision => revision.Spec)
        .Append(service.Spec).Append(service.PreviousSpec).Where(_ => !service.PendingDelete).Select(spec => spec?.TaskTemplate)
        .Concat(LiveTemplates(state, service.Id)));

    /// <summary>Those of the stack's versions, and of the specs that its deploy holds back or may return to.</summary>
    internal static IEnumerable<string> ForStack(ClusterState state, string name)
    {
        var deploy = state.Deploys.GetValueOrDefault(name);
        var items = (state.StackHistories.GetValueOrDefault(name)?.KeptItems() ?? []).Concat(deploy?.Before ?? []);
        return For(items.Select(item => item.Service?.Spec).Concat(deploy?.Pending?.Spec.Services ?? [])
            .Select(spec => spec?.TaskTemplate));
    }

    /// <summary>
    /// The images of every service, of the versions that a rollback can bring back, and of every task that runs by an older spec.
    /// Nodes delete the built images that are not among these, so every stored object that names an image has to be read here.
    /// </summary>
    internal static IEnumerable<string> ListAll(ClusterState state) => state.Services.Values.SelectMany(service => For(state, service))
        .Union(ListStacks(state).SelectMany(stack => ForStack(state, stack)), StringComparer.Ordinal)
        .Union(OfVolumes(state), StringComparer.Ordinal);

    internal static IEnumerable<string> ListStacks(ClusterState state) =>
        state.StackHistories.Keys.Union(state.Deploys.Keys, StringComparer.Ordinal);

    internal static IEnumerable<string> OfVolumes(ClusterState state) => state.Volumes.Values.SelectMany(FilesOf).OfType<string>();

    /// <summary>The versions with which the volume's users may go on after a failover.</summary>
    internal static IEnumerable<(string Image, Service Service, TaskSpec Template)> For(ClusterState state, OwnedVolume volume) =>
        from id in volume.Users.Select(user => user.ServiceId).Distinct()
        let service = state.Services.GetValueOrDefault(id)
        where service is { PendingDelete: false }
        from use in LiveTemplates(state, id).Prepend(service.Spec.TaskTemplate)
            .SelectMany(All, (template, image) => (Template: template, Image: image)).DistinctBy(use => use.Image, StringComparer.Ordinal)
        select (use.Image, service, use.Template);

    /// <summary>The name with twelve digits of its digest, for messages.</summary>
    internal static string Shorten(string image) =>
        image.IndexOf('@', StringComparison.Ordinal) is >= 0 and var at ? image[..Math.Min(image.Length, at + ShortDigestLength)] : image;

    /// <summary>The words for an image in a sentence. Users know one with a stack's files by its path.</summary>
    internal static string Describe(ClusterState state, string image)
    {
        if (FindStack(state, image) is not { } stack)
            return $"the image {Shorten(image)}";
        var path = state.ServiceIndex.InStack(stack).SelectMany(service => service.Spec.TaskTemplate.ContainerSpec?.Mounts ?? [])
            .Where(mount => PathMounts.ImageOf(mount) == image).Select(mount => PathMounts.Label(mount, PathMounts.PathLabel))
            .FirstOrDefault();
        return path is null ? $"files of stack {stack}" : $"the files of {ProjectPath.Parse(path).Place} in stack {stack}";
    }

    internal static string DescribeOnlyOn(ClusterState state, string image, string nodes) => PathMounts.IsImageName(image)
        ? $"{Describe(state, image)} are only on {nodes}"
        : $"{Describe(state, image)} is only on {nodes}, and in no registry";

    /// <summary>Null unless the image holds a stack's files. Its name is simplified, so this passes over the stacks.</summary>
    internal static string? FindStack(ClusterState state, string image) =>
        PathMounts.IsImageName(image) && image.Split('/', '@') is [_, var repository, var digest]
            ? state.Deploys.Keys.Concat(state.Mounts.Keys).FirstOrDefault(stack => PathMounts.ImageName(stack, digest) == image, repository)
            : null;

    /// <summary>A volume outlasts its stack, and the next deploy compares its folder with these files.</summary>
    private static IEnumerable<string?> FilesOf(OwnedVolume volume) =>
        [volume.Options?.Labels.GetValueOrDefault(PathMounts.FilesLabel), volume.Files?.Image, volume.Status.Files?.Image];

    internal static IEnumerable<TaskSpec> LiveTemplates(ClusterState state, ServiceId service) =>
        state.Tasks.IndexFor(service).Templates.Where(use => use.Tasks.Live > 0).Select(use => use.Template);

    internal static IEnumerable<string> For(IEnumerable<TaskSpec?> templates) =>
        templates.OfType<TaskSpec>().SelectMany(All).Where(image => image.Length > 0).Distinct(StringComparer.Ordinal);
}
