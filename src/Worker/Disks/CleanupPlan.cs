using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Disks;

/// <summary>The reason why the clean-up keeps something. Content that several images share counts for the first of their reasons.</summary>
internal enum KeepReason
{
    Data,
    InUse,
    Needed,
    ManagersUnknown,
    NoRegistry,
    RegistryUnreachable,
    Recent,
    CacheSettings,
}

/// <summary>The order in which things give way. After them comes a running build.</summary>
internal enum CleanupStage
{
    /// <summary>Build cache, and images that can be pulled again.</summary>
    Cache,
    EndedTask,

    /// <summary>The images and files of deploys that the cluster no longer names.</summary>
    Obsolete,
    OldVersion,
    TaskLogs,
    BackupBase,
}

/// <summary>The judgement of one item.</summary>
internal sealed record CleanupStep(DiskItem Item, CleanupStage Stage)
{
    /// <summary>Null: it may be removed.</summary>
    internal KeepReason? Kept { get; init; }

    /// <summary>It gives way only at the floor, and not at the high mark.</summary>
    internal bool IsForFloor { get; init; }

    /// <summary>The image goes only if a registry or a manager confirms that it has it.</summary>
    internal bool NeedsSource { get; init; }
}

/// <param name="AskedAt">The time at which the managers were asked. Their response says nothing about a later use.</param>
internal sealed record CleanupFacts(DateTimeOffset AskedAt, TimeSpan MinAge)
{
    /// <summary>False if <c>builder.gc</c> is off.</summary>
    internal bool RemovesBuildCache { get; init; } = true;

    /// <inheritdoc cref="ClusterImages.DisposableTasks"/>
    internal IReadOnlyCollection<string> DisposableTasks { get; init; } = [];

    internal bool IsRecent(DiskItem item) => AskedAt - item.LastUsed < MinAge;

    /// <summary>Whether the container's own files can be deleted without a person. The item has to be measured.</summary>
    internal bool IsDisposable(DiskItem container) =>
        container is { Container.Task: { } task, Usage.HasMatch: false } && DisposableTasks.Contains(task, StringComparer.Ordinal);
}

/// <summary>Decides what a host removes from a disk that is filling, and in which order.</summary>
internal static class CleanupPlan
{
    /// <summary>Fewer own files of an ended task are worth more for finding its fault than for the disk.</summary>
    private const long MinEndedBytes = 1 << 20, MinEndedInodes = 100;

    /// <summary>The steps that may be taken: by stage, and the least recently used first. A pass stops when it has enough.</summary>
    internal static List<CleanupStep> Order(IEnumerable<CleanupStep> steps) =>
    [
        .. steps.Where(step => step.Kept is null).OrderBy(step => (int)step.Stage).ThenBy(step => step.Item.LastUsed)
            .ThenBy(step => step.Item.Name, StringComparer.Ordinal),
    ];

    /// <param name="item">A container has to be measured.</param>
    internal static CleanupStep Judge(DiskItem item, CleanupFacts facts) => item switch
    {
        { Image: { } image } => JudgeImage(item, image, facts),
        { Kind: DiskItemKind.BuildCache, IsActive: true } => Keep(item, KeepReason.InUse),
        { Kind: DiskItemKind.BuildCache } when !facts.RemovesBuildCache => Keep(item, KeepReason.CacheSettings),
        { Kind: DiskItemKind.BuildCache } => new(item, CleanupStage.Cache) { IsForFloor = facts.IsRecent(item) },
        { Kind: DiskItemKind.Container, Container.IsEndedTask: true, Usage: { Bytes: >= MinEndedBytes } or { Inodes: >= MinEndedInodes } }
            when facts.IsDisposable(item) => new(item, CleanupStage.EndedTask) { IsForFloor = facts.IsRecent(item) },
        { Kind: DiskItemKind.TaskLogs } => new(item, CleanupStage.TaskLogs),

        // The next backup writes the whole base again, so the high mark is not reason enough.
        { Kind: DiskItemKind.BackupBase } when VolumeCopyNames.ParseInternal(item.Name)?.Kind == VolumeCopyNames.BackupBase =>
            new(item, CleanupStage.BackupBase) { IsForFloor = true },
        _ => Keep(item, KeepReason.Data),
    };

    /// <summary>
    /// The names with a digest by which the image can be pulled again, one for each repository. Empty if it has a tag in a repository
    /// that it was neither pulled from nor pushed to: that name would be lost, or the image was built or loaded here.
    /// </summary>
    internal static IReadOnlyList<ImageReference> Sources(ImageSnapshot image)
    {
        var byRepository = image.Names.Select(ImageReference.Parse).GroupBy(name => name.Repository, StringComparer.Ordinal)
            .Select(names => names.FirstOrDefault(name => name.Digest is not null)).ToList();
        return byRepository.Contains(null) ? [] : [.. byRepository.OfType<ImageReference>()];
    }

    private static CleanupStep Keep(DiskItem item, KeepReason reason) => new(item, default) { Kept = reason };

    private static CleanupStep JudgeImage(DiskItem item, ImageFacts image, CleanupFacts facts)
    {
        if (image.IsInUse)
            return Keep(item, KeepReason.InUse);
        if (image.Need == ImageNeed.Essential)
            return Keep(item, KeepReason.Needed);
        var isDeployed = image.Mark is { } mark && ObsoleteImagePlan.IsOnlyForDeploys(image.Snapshot, mark);
        if (!isDeployed && Sources(image.Snapshot).Count == 0)
            return Keep(item, KeepReason.NoRegistry);
        if (image.Need == ImageNeed.Unknown)
            return Keep(item, KeepReason.ManagersUnknown);
        if (item.LastUsed >= facts.AskedAt || (isDeployed && MayAwaitDeploy(item, image, facts.AskedAt)))
            return Keep(item, KeepReason.Recent);

        // A client may be between its pull and its create, or between sending files and deploying them.
        var isOver = isDeployed && image.Mark!.IsUsed && item.Kind == DiskItemKind.Image;
        if (facts.IsRecent(item) && !isOver)
            return Keep(item, KeepReason.Recent);
        var unnamed = isDeployed ? CleanupStage.Obsolete : CleanupStage.Cache;
        return new(item, image.Need == ImageNeed.OldVersion ? CleanupStage.OldVersion : unnamed)
        {
            IsForFloor = facts.IsRecent(item), NeedsSource = !isDeployed,
        };
    }

    /// <summary>A deploy that builds further images has not reached the managers yet. It may have rebuilt an old version.</summary>
    private static bool MayAwaitDeploy(DiskItem item, ImageFacts image, DateTimeOffset now)
    {
        if (item.Kind == DiskItemKind.StackFiles)
            return !image.Mark!.IsUsed && now - item.LastUsed < ObsoleteImagePlan.BuildGrace;
        return now - image.NewestTagAt < ObsoleteImagePlan.BuildGrace && (!image.Mark!.IsUsed || image.Need == ImageNeed.OldVersion);
    }
}
