namespace Orchestrator.Shared.Model.Volumes;

/// <summary>An item of <c>GET /orch/volumes</c>: a volume's record with what a client needs to show it.</summary>
public sealed record VolumeOverview
{
    public required OwnedVolume Volume { get; init; }

    /// <summary>The hostnames of the record's nodes and the names of its services, by id.</summary>
    public IReadOnlyDictionary<string, string> Names { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>Sentences for the operator, each with what to do.</summary>
    public IReadOnlyList<string> Problems { get; init => field = value ?? []; } = [];

    /// <summary>All of its <see cref="Problems"/> are parts of a failover that nobody has acknowledged.</summary>
    public bool HasOnlyFailover { get; init; }

    /// <summary>The start of the newest of its <see cref="Problems"/>. Null without any, and while one is critical.</summary>
    public DateTimeOffset? ProblemsSince { get; init; }

    /// <summary>The other volumes that a chain of tasks connects it with; null if it has none.</summary>
    public IReadOnlyList<string>? Group { get; init; }

    /// <summary>No standby copy would take over if the primary were lost now, against the settings. A problem gives the reason.</summary>
    public bool CannotFailOver { get; init; }

    /// <summary>Its move, restore or promotion has missed its deadline for progress.</summary>
    public bool IsStalled { get; init; }
}

/// <summary>The body of <c>POST /orch/volumes/{name}/promote</c>. Without members it asks for the newest standby copy.</summary>
public sealed record VolumePromoteRequest
{
    /// <summary>The id or hostname of the node that has the copy.</summary>
    public string? Node { get; init; }

    /// <summary>The name of a kept copy, or the volume's own name for a node's plain volume.</summary>
    public string? Copy { get; init; }
}

/// <summary>The body of <c>POST /orch/volumes/{name}/move</c>. Naming the primary cancels a move.</summary>
public sealed record VolumeMoveRequest
{
    /// <summary>An id or a hostname.</summary>
    public required string Node { get; init; }

    public long BytesPerSecond { get; init; }
}

/// <summary>The body of <c>POST /orch/volumes/{name}/restore</c>.</summary>
public sealed record VolumeRestoreRequest
{
    /// <summary>Null: the newest.</summary>
    public string? Snapshot { get; init; }

    /// <summary>Null: the primary, or a node that the leader chooses if that is lost.</summary>
    public string? Node { get; init; }

    /// <summary>Null: the volume's own setting. A volume that the cluster does not know needs it.</summary>
    public VolumeBackupPolicy? From { get; init; }

    /// <summary>The volume whose snapshot is restored; null: this one. Its repository is used if the cluster knows it.</summary>
    public string? SourceVolume { get; init; }

    /// <summary>Other volumes of the same tasks, which get their data at the same time.</summary>
    public IReadOnlyList<RestorePart>? With { get; init; }
}
