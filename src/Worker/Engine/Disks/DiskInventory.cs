using Orchestrator.Files;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Logs.Archive;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.ProjectFiles;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>The cluster's word on a host's images.</summary>
/// <param name="Named">The images of services and of their versions; null: not known.</param>
internal sealed record ImageNeeds(IReadOnlyCollection<string>? Named)
{
    /// <summary>Those among them that only old versions name.</summary>
    internal IReadOnlyCollection<string> OldVersions { get; init; } = [];

    /// <summary>Read before the managers were asked, so an image that is marked as used, and that they do not name, is obsolete.</summary>
    internal IReadOnlyList<DeployMark> Marks { get; init; } = [];
}

/// <summary>
/// Lists everything that takes space in the data root, for <c>system df</c>, the clean-up and the disk's problem. Listing is cheap, and
/// <see cref="Measure"/> reads every directory of the items that it gets.
/// </summary>
internal sealed class DiskInventory(ContainerHost containers, ImageStore images, BuildService builds, VolumeStore volumes, string dataRoot)
{
    internal TaskLogArchive? LogArchive { get; init; }

    private ImageStorage Content => images.Content;

    /// <summary>Files that several items have count for the first of them. It blocks.</summary>
    internal static List<DiskItem> Measure(IReadOnlyList<DiskItem> items, CancellationToken stop)
    {
        var meter = new TreeMeter(items.SelectMany(item => item.Paths));
        return
        [
            .. items.Select(item => item with
            {
                Usage = meter.Measure(item.Paths, item.Kind == DiskItemKind.Container ? DatabaseNames.Matches : null, stop),
            }),
        ];
    }

    /// <param name="prunableVolumes">Their names.</param>
    internal List<DiskItem> ListAll(ImageNeeds needs, IReadOnlyCollection<string> prunableVolumes) =>
    [
        .. ListVolumes(prunableVolumes), .. ListInternalCopies(), .. ListContainers(), .. containers.Snapshots().Select(DescribeLog),
        .. ListImages(needs), .. ListBuildCache(),
        new(DiskItemKind.TaskLogs, "", [Path.Combine(dataRoot, "agent", "logs")]) { Count = LogArchive?.List().Count ?? 0 },
        new(DiskItemKind.Registry, "", [Content.RegistryBlobs.Root])
        {
            Count = Directory.Exists(Path.Combine(Content.RegistryBlobs.Root, "blobs")) ? Content.RegistryBlobs.All().Count() : 0,
        },
        .. Directory.EnumerateFileSystemEntries(dataRoot).Where(path => DataRootNames.IsForeign(Path.GetFileName(path)))
            .Select(path => new DiskItem(DiskItemKind.Foreign, path, [path])),
        new(DiskItemKind.Records, "", [Path.TrimEndingDirectorySeparator(dataRoot)]),
    ];

    internal List<DiskItem> ListContainers() =>
    [
        .. containers.Snapshots().Select(one => new DiskItem(DiskItemKind.Container, one.Container.Name, [DirectoryOf(one).Upper])
        {
            IsActive = IsActive(one), IsPrunable = containers.Ended.IsPrunable(one),
            LastUsed = one.State.FinishedAt ?? one.Container.Created, Container = DescribeContainer(one),
        }),
    ];

    internal List<DiskItem> ListImages(ImageNeeds needs)
    {
        var state = Content.Catalog.State;
        var (claimed, oldVersions) = (IdsOf(containers.Claims.Images), IdsOf(needs.OldVersions));
        var essential = needs.Named is { } named ? IdsOf(named.Except(needs.OldVersions, StringComparer.Ordinal)) : null;
        var marks = needs.Marks.ToDictionary(mark => mark.ImageId, StringComparer.Ordinal);
        var snapshots = containers.Snapshots().ToDictionary(one => one.Id, StringComparer.Ordinal);
        return [.. state.Images.Values.Select(Describe)];

        ImageNeed NeedOf(string id)
        {
            if (essential is null)
                return ImageNeed.Unknown;
            if (essential.Contains(id))
                return ImageNeed.Essential;
            return oldVersions.Contains(id) ? ImageNeed.OldVersion : ImageNeed.None;
        }

        DiskItem Describe(StoredImage image)
        {
            // A holder without a container is one that is being created.
            var users = Content.HoldersOf(image.Id).Select(snapshots.GetValueOrDefault).ToList();
            var seen = new ImageSnapshot(image.Id, state.NamesOf(image.Id), Content.Use.LastOf(image.Id));
            var facts = new ImageFacts(seen, NeedOf(image.Id))
            {
                IsInUse = claimed.Contains(image.Id) || users.Exists(user => user is not { IsEndedTask: true }),
                EndedContainers = [.. users.Where(user => user is { IsEndedTask: true }).Select(user => user!.Id)],
                Mark = marks.GetValueOrDefault(image.Id), NewestTagAt = HasNewestTag(state, image, seen) ? image.Tagged : null,
            };
            var kind = FileImages.HoldsFiles(Content.ToRecord(state, image)) ? DiskItemKind.StackFiles : DiskItemKind.Image;
            var layers = image.Document.Rootfs.DiffIds.Select(Content.Layers.FolderOf);
            return new(kind, seen.Names is [var name, ..] ? name : image.Id, [.. image.Blobs.Select(Content.Blobs.PathOf), .. layers])
            {
                Image = facts, LastUsed = seen.LastUsed, IsActive = users.Count > 0,
                IsPrunable = facts.Need == ImageNeed.None && !claimed.Contains(image.Id)
                    && users.TrueForAll(user => user is not null && containers.Ended.IsPrunable(user)),
            };
        }
    }

    internal List<DiskItem> ListBuildCache() =>
    [
        .. builds.BuildCache().Select(entry => new DiskItem(DiskItemKind.BuildCache, entry.Id, entry.Paths)
        {
            LastUsed = entry.Used, IsActive = entry.InUse || entry.IsShared, IsPrunable = !entry.InUse,
        }),
    ];

    internal List<DiskItem> ListInternalCopies()
    {
        var isOnOtherDisk = HasVolumeDisk();
        return
        [
            .. from copy in volumes.InternalCopies.List()
               let kind = VolumeCopyNames.IsForBackups(copy.Kind) ? DiskItemKind.BackupBase : DiskItemKind.StandbyCopy
               select new DiskItem(kind, copy.Name, [copy.Folder])
               {
                   IsActive = copy.IsInUse, LastUsed = copy.Modified, IsOnOtherDisk = isOnOtherDisk,
               },
        ];
    }

    private static bool IsActive(ContainerSnapshot container) =>
        container.State.Status is ContainerStatus.Running or ContainerStatus.Restarting;

    private static bool HasNewestTag(CatalogState state, StoredImage image, ImageSnapshot seen) => seen.Names
        .Where(name => !name.Contains('@', StringComparison.Ordinal)).Select(name => name[..(name.LastIndexOf(':') + 1)])
        .Any(repository => !state.Names.Any(other =>
            other.Key.StartsWith(repository, StringComparison.Ordinal) && state.Images[other.Value].Tagged > image.Tagged));

    private List<DiskItem> ListVolumes(IReadOnlyCollection<string> prunable)
    {
        var isOnOtherDisk = HasVolumeDisk();
        return
        [
            .. from view in volumes.List()
               let volume = view.Volume
               where volume.IsLocal && DataVolumes.IsListed(volume.Labels)
               let kind = volume.Kept is null ? DiskItemKind.Volume : DiskItemKind.FormerCopy
               select new DiskItem(kind, volume.Name, volume.IsDirectory ? [view.Mountpoint] : [])
               {
                   IsActive = view.Users.Count > 0 || volumes.Guards.GetValueOrDefault(volume.Name) is { IsInUse: true },
                   IsPrunable = prunable.Contains(volume.Name, StringComparer.Ordinal), IsOwned = volume.Owner is not null,
                   IsOnOtherDisk = isOnOtherDisk,
               },
        ];
    }

    /// <summary>The log of a task goes to the archive when its container is removed.</summary>
    private DiskItem DescribeLog(ContainerSnapshot one) => new(DiskItemKind.ContainerLog, one.Container.Name, [DirectoryOf(one).Root])
    {
        IsActive = IsActive(one), Container = DescribeContainer(one),
        IsPrunable = containers.Ended.IsPrunable(one) && !one.Container.Config.Labels.ContainsKey(TaskLabels.TaskId),
    };

    private ContainerFacts DescribeContainer(ContainerSnapshot one) => new(one.Id)
    {
        Task = one.Container.Config.Labels.GetValueOrDefault(TaskLabels.TaskId),
        Service = one.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName),
        IsEndedTask = one.IsEndedTask,
    };

    private ContainerDirectory DirectoryOf(ContainerSnapshot container) => new(Path.Combine(dataRoot, "containers"), container.Id);

    private bool HasVolumeDisk() => DataDisks.List(dataRoot).Count > 1;

    private HashSet<string> IdsOf(IEnumerable<string> names) =>
        names.Select(name => Content.Find(name)?.Id).OfType<string>().ToHashSet(StringComparer.Ordinal);
}
