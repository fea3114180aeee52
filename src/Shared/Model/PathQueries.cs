using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>Response of <c>GET /orch/stacks/{name}/mounts</c>: what the paths of a stack have become so far.</summary>
public sealed record StackMounts
{
    /// <summary>Always null. Clients of 0.15.0 read it, like the two members that are always true.</summary>
    public string? OutdatedNodes { get; init; }

    /// <summary>The cluster's default for volumes is <c>follow</c>.</summary>
    public bool VolumesFollow { get; init; }

    /// <summary>The manager takes <see cref="StackSpec.Paths"/>.</summary>
    public bool ResolvesMounts { get; init; }

    /// <summary>The managers take <see cref="StackPaths.HeldBack"/>.</summary>
    public bool RecordsHeldChanges { get; init; }

    public IReadOnlyList<MountRecord> Records { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ServiceMounts> Services { get; init => field = value ?? []; } = [];

    /// <summary>The stack's owned volumes with their labels, as mounts without a target. They outlast the services.</summary>
    public IReadOnlyList<Mount> Volumes { get; init => field = value ?? []; } = [];
}

/// <summary>The image and the mounts of a deployed service.</summary>
public sealed record ServiceMounts(string Name, string Image)
{
    public IReadOnlyList<Mount> Mounts { get; init => field = value ?? []; } = [];

    /// <summary>Its replicas run on several nodes already, each with its own volumes.</summary>
    public bool IsSpread { get; init; }

    /// <summary>No deploy could read its image, so its nodes name the volumes that the image declares.</summary>
    public bool HasUnreadImage { get; init; }

    public static ServiceMounts From(ServiceSpec spec) => new(spec.Name, spec.TaskTemplate.ContainerSpec?.Image ?? "")
    {
        Mounts = spec.TaskTemplate.ContainerSpec?.Mounts ?? [],
    };

    /// <summary>Whether its mounts show the volumes of this image already.</summary>
    public bool HasVolumesOf(string image) =>
        !HasUnreadImage && (Image == image || Image.StartsWith(image + "@", StringComparison.Ordinal));
}

/// <summary>Body of <c>POST /orch/stacks/{name}/paths</c>, which a manager passes on to the nodes.</summary>
public sealed record PathQuery
{
    public const string NodeRoute = "/orch/node/paths";

    /// <summary>The stack whose files the volumes have. The manager sets it.</summary>
    public string? Stack { get; init; }

    /// <summary>Absolute paths that a node may have.</summary>
    public IReadOnlyList<string> Paths { get; init => field = value ?? []; } = [];

    public IReadOnlyList<VolumeQuery> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>Asks which of these volumes have a device or a plugin.</summary>
    public IReadOnlyList<string>? DriverVolumes { get; init; }

    public DeviceCopyQuery? DeviceCopy { get; init; }
}

/// <summary>Asks whether a device has a copy of the files in a volume or a path.</summary>
/// <param name="Part">The path in the volume, or on the node.</param>
/// <param name="Subpath">The path of the copy on the device.</param>
public sealed record DeviceCopyQuery(string Part, string Subpath)
{
    /// <summary>Null for a path of the node.</summary>
    public string? Volume { get; init; }

    /// <summary>The options of the local driver that mount the device.</summary>
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>A node's response to a <see cref="DeviceCopyQuery"/>.</summary>
public sealed record DeviceCopyStatus
{
    /// <summary>The first files that the device lacks, or has in an older version.</summary>
    public IReadOnlyList<string> Missing { get; init => field = value ?? []; } = [];

    /// <summary>The reason why the node could not compare the files.</summary>
    public string? Error { get; init; }
}

/// <summary>Asks for the state of a volume that stands for a path.</summary>
public sealed record VolumeQuery(string Name)
{
    /// <summary>The changes that a deploy wants to make in it.</summary>
    public IReadOnlyList<FileChange> Changes { get; init => field = value ?? []; } = [];

    /// <summary>Asks for <see cref="FolderVolumeStatus.Writes"/>.</summary>
    public bool AsksForWrites { get; init; }

    /// <summary>The version to which a rollback wants to go, in place of the changes.</summary>
    public string? RollbackImage { get; init; }

    /// <summary>Asks which of these subpaths a task has written. The empty one is the whole volume.</summary>
    public IReadOnlyList<string> Parts { get; init => field = value ?? []; } = [];
}

/// <summary>One node's response to a <see cref="PathQuery"/>. It lists only the paths and volumes that the node has.</summary>
public sealed record PathReport
{
    [JsonPropertyName("NodeID")] public string NodeId { get; init => field = value ?? ""; } = "";

    public string Hostname { get; init => field = value ?? ""; } = "";

    /// <summary>The reason why the node has not responded.</summary>
    public string? Problem { get; init; }

    /// <summary>The paths about which the caller may not ask.</summary>
    public IReadOnlyList<string> Withheld { get; init => field = value ?? []; } = [];

    /// <summary>The paths that a running container mounts although they are gone, as after a rename.</summary>
    public IReadOnlyList<string> Vanished { get; init => field = value ?? []; } = [];

    public IReadOnlyList<PathStatus> Paths { get; init => field = value ?? []; } = [];

    public IReadOnlyList<FolderVolumeStatus> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>Those of the query's <see cref="PathQuery.DriverVolumes"/> that have a device or a plugin on this node.</summary>
    public IReadOnlyList<string>? DriverVolumes { get; init; }

    public DeviceCopyStatus? DeviceCopy { get; init; }
}

/// <summary>A path that exists on a node.</summary>
public sealed record PathStatus(string Path)
{
    public bool IsFile { get; init; }

    /// <summary>It is a file, or a directory that is not empty.</summary>
    public bool HasContent { get; init; }

    /// <summary>A running container mounts it.</summary>
    public bool IsMounted { get; init; }
}

/// <summary>A volume that exists on a node.</summary>
public sealed record FolderVolumeStatus(string Name)
{
    public bool HasContent { get; init; }

    /// <summary>The image whose files it has got last; null if no deploy has filled it.</summary>
    public string? Image { get; init; }

    /// <summary>The first files that the application has written, and that the query's changes would replace or delete.</summary>
    public IReadOnlyList<string> Conflicts { get; init => field = value ?? []; } = [];

    /// <summary>The first files that a rollback leaves because they may be data, beside the conflicts.</summary>
    public IReadOnlyList<string> Held { get; init => field = value ?? []; } = [];

    /// <summary>Null if they were not asked for.</summary>
    public FolderWrites? Writes { get; init; }

    /// <summary>Those of the query's parts that no task has written.</summary>
    public IReadOnlyList<string> UnwrittenParts { get; init => field = value ?? []; } = [];
}

/// <summary>The application's writes in a volume, as far as they concern some changes of its files.</summary>
public sealed record FolderWrites
{
    /// <summary>The changes that would replace or delete a write.</summary>
    public IReadOnlyList<string> Conflicts { get; init => field = value ?? []; } = [];

    /// <summary>The files to which the application has given the very content that the change brings.</summary>
    public IReadOnlyList<string> Equal { get; init => field = value ?? []; } = [];

    /// <summary>The changes in a directory where the application has written a file.</summary>
    public IReadOnlyList<string> Beside { get; init => field = value ?? []; } = [];

    /// <summary>The deletions anywhere below a directory where the application has written a file or made a directory with files.</summary>
    public IReadOnlyList<string> Below { get; init => field = value ?? []; } = [];

    /// <summary>The application has written anywhere in the volume. It is looked up only for changes of the first deploy's files.</summary>
    public bool HasData { get; init; }
}
