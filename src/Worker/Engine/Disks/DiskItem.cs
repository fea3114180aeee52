using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Engine.Disks;

/// <summary>The kinds of content in a data root. Files that two kinds share count for the earlier one.</summary>
internal enum DiskItemKind
{
    Volume,
    FormerCopy,

    /// <summary>Also the target of a move or a restore.</summary>
    StandbyCopy,
    BackupBase,

    /// <summary>A container's own files.</summary>
    Container,
    ContainerLog,
    TaskLogs,
    Image,
    StackFiles,
    BuildCache,
    Registry,

    /// <summary>A file or folder directly in the data root that orch has not created.</summary>
    Foreign,

    /// <summary>The rest of the data root: the journal, the node's records, and the folders of running builds.</summary>
    Records,
}

/// <summary>One thing that takes space in the data root.</summary>
/// <param name="Paths">Its files and folders. Other items may have some of them too.</param>
internal sealed record DiskItem(DiskItemKind Kind, string Name, IReadOnlyList<string> Paths)
{
    /// <summary>The number of objects that it stands for.</summary>
    internal int Count { get; init; } = 1;

    /// <summary>A container or a build uses it now.</summary>
    internal bool IsActive { get; init; }

    /// <summary><c>system prune --all</c> or <c>volume prune --all</c> removes it.</summary>
    internal bool IsPrunable { get; init; }

    /// <summary>It lies in the folder of volumes, which is another file system than the data root.</summary>
    internal bool IsOnOtherDisk { get; init; }

    /// <summary>The cluster owns this volume, so it can move.</summary>
    internal bool IsOwned { get; init; }

    internal DateTimeOffset LastUsed { get; init; }

    /// <summary>Without the files that an earlier item has. Empty until the item is measured.</summary>
    internal TreeUsage Usage { get; init; } = TreeUsage.None;

    internal ImageFacts? Image { get; init; }

    internal ContainerFacts? Container { get; init; }
}

/// <summary>The cluster's need for an image.</summary>
internal enum ImageNeed
{
    /// <summary>No manager has listed the images.</summary>
    Unknown,
    None,

    /// <summary>Only versions before the last release that worked name it.</summary>
    OldVersion,
    Essential,
}

internal sealed record ImageFacts(ImageSnapshot Snapshot, ImageNeed Need)
{
    /// <summary>A task is about to use it, or it has a container that is not an ended task's.</summary>
    internal bool IsInUse { get; init; }

    /// <summary>The ids of the containers of ended tasks that have it.</summary>
    internal IReadOnlyList<string> EndedContainers { get; init; } = [];

    /// <summary>Null unless it is on this host for a deploy.</summary>
    internal DeployMark? Mark { get; init; }

    /// <summary>Set if it has the newest tag of a repository: the time at which it got that.</summary>
    internal DateTimeOffset? NewestTagAt { get; init; }
}

internal sealed record ContainerFacts(string Id)
{
    /// <summary>Null for a container that is no task's.</summary>
    internal string? Task { get; init; }

    internal string? Service { get; init; }

    internal bool IsEndedTask { get; init; }
}
