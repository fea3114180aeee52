using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Import.Plans;

/// <summary>Finds the images that the services run. A tag may have moved on since, so the containers decide.</summary>
internal static class ImageTransferPlan
{
    internal static List<ImageTransfer> Locate(SourceSnapshot source) =>
    [
        .. source.Services.Where(service => !service.IsFinished && service.Image.Length > 0).GroupBy(service => service.Image)
            .Select(users => Locate(source, users.Key, [.. users.SelectMany(service => service.Tasks)])),
    ];

    /// <summary>The repository and tag that a copied image gets.</summary>
    internal static (string Repository, string Tag) NameOfCopy(ImageTransfer image)
    {
        var ofId = $"imported-{image.Id![^12..]}";
        return Parse(image.Name) is { FamiliarRepository: not "sha256" } name
            ? (name.FamiliarRepository, name.Tag ?? (name.Digest is null ? "latest" : ofId))
            : ("orch-import", ofId);
    }

    internal static void Check(SourceSnapshot source, IReadOnlyList<ImageTransfer> images, ImportFindings findings)
    {
        foreach (var image in images)
        {
            var users = source.Services.Where(service => service.Image == image.Name).ToList();
            var running = users.SelectMany(service => service.Tasks).Where(task => task.IsRunning).ToList();
            if (running.Select(task => source.ContainerOf(task)?.ImageId).OfType<string>().Distinct().Count() > 1 && !image.IsInRegistry)
                findings.Differences.Add(
                    $"the hosts run different images as {image.Name}; all tasks get that of host {source.Host(image.Host!).Name}");
            if (image.IsInRegistry)
                continue;
            if (image.Host is null)
            {
                var unread = running.Select(task => source.Host(task.Host)).FirstOrDefault(host => host.Problem is not null);
                if (unread is not null)
                    findings.Problems.Add($"image {image.Name} has to be copied from host {unread.Name}, but {unread.Problem}");
                else
                    findings.Differences.Add(
                        $"no host and no registry has the image {image.Name} of service {users[0].Name}, which cannot start");
            }
            else if (image.Pinned is not null)
            {
                findings.Differences.Add(
                    $"the registry does not serve {Parse(image.Name)?.FamiliarRepository} to this cluster, so the image is copied. "
                    + "Deploys use the copy until \"orch pull\" replaces it; for a private registry, log in and give --with-registry-auth");
            }
        }
    }

    private static ImageReference? Parse(string text) => ImageReference.TryParse(text, out var name, out _) ? name : null;

    private static ImageTransfer Locate(SourceSnapshot source, string text, List<SourceTask> tasks)
    {
        var name = Parse(text);
        var run = tasks.Where(task => task.IsRunning).SelectMany(task => source.Host(task.Host).Images
            .Where(image => image.Id == source.ContainerOf(task)?.ImageId).Select(image => (task.Host, Image: image)));
        var named = source.Hosts.SelectMany(host => host.Images.Where(IsNamed).Select(image => (Host: host.Id, Image: image)));
        var (holder, found) = run.Concat(named).FirstOrDefault();
        var digest = name?.Digest
            ?? found?.RepoDigests.Select(Parse).FirstOrDefault(known => known?.Repository == name?.Repository)?.Digest;
        return new(text, holder, found?.Id, digest is null ? null : name!.Digest is null ? $"{name.Familiar}@{digest}" : text);

        bool IsNamed(ImageSummary image) => image.Id == text || (name is not null && (name.Digest is null
            ? image.RepoTags.Contains($"{name.FamiliarRepository}:{name.Tag ?? "latest"}")
            : image.RepoDigests.Contains($"{name.FamiliarRepository}@{name.Digest}")));
    }
}
