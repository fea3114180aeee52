namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The leader's order for the project's files in the volume of a folder. Each version of the files is an image.</summary>
public sealed record VolumeFiles
{
    /// <summary>Grows whenever the primary has to act. Tasks start only when its status has the same number.</summary>
    public required ulong Number { get; init; }

    public required string Stack { get; init; }
    public required string Image { get; init; }

    /// <summary>The version of a migration or a canary. While no task has written the volume, they get a copy of their own.</summary>
    public string? Trial { get; init; }

    /// <summary>A conflict fails the step. Otherwise the files go back to a version, and the application keeps what it changed.</summary>
    public bool IsDeploy { get; init; }

    /// <summary>The node sets it for a volume that began with another stack's backup, and so never had the first version.</summary>
    [System.Text.Json.Serialization.JsonIgnore] public bool IsForFilledVolume { get; init; }

    /// <summary>The node sets it for a shared folder, whose tasks all see one folder. A trial then gets no copy.</summary>
    [System.Text.Json.Serialization.JsonIgnore] public bool IsForSharedFolder { get; init; }

    /// <summary>The stack's deploy at the time of the order. A later one repeats an order that has failed.</summary>
    public ulong Deploy { get; init; }

    /// <summary>The last versions that the stack has had, the newest last.</summary>
    public IReadOnlyList<string> Versions { get; init => field = value ?? []; } = [];

    /// <summary>The tasks that mount the copy of an ended trial, or a single file that was replaced. They get successors.</summary>
    public IReadOnlyList<TaskId> Detached { get; init => field = value ?? []; } = [];
}

/// <summary>The primary's result for <see cref="VolumeFiles"/>.</summary>
public sealed record VolumeFilesStatus
{
    /// <summary>The number of names that a message or a status lists.</summary>
    public const int MaxNames = 5;

    public required ulong Number { get; init; }

    /// <summary>The version that the volume has; null if it has no complete one.</summary>
    public string? Image { get; init; }

    public bool HasTrialCopy { get; init; }

    /// <summary>The reason why the order has failed. The files are as they were before it.</summary>
    public string? Error { get; init; }

    /// <summary>The first files that did not go back to the version, because the application has changed them.</summary>
    public IReadOnlyList<string> Conflicts { get; init => field = value ?? []; } = [];
}
