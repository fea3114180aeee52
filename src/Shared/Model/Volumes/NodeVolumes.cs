namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The local volumes of a node that have no record in the cluster, as the node last reported them.</summary>
public sealed record NodeVolumes
{
    /// <summary>Each change puts the list into the log again.</summary>
    public const int MaxPlain = 500;

    /// <summary>The named volumes without an owner. Of too many, those with files come first, and then the newest.</summary>
    public IReadOnlyList<PlainVolume> Plain { get; init => field = value ?? []; } = [];

    /// <summary>The services whose containers have anonymous volumes. Only a node sees those that an image declares.</summary>
    public IReadOnlyList<string> AnonymousUsers { get; init => field = value ?? []; } = [];

    /// <summary>The names of the volumes whose options mount a device or a file server. The options may hold a password.</summary>
    public IReadOnlyList<string> Devices { get; init => field = value ?? []; } = [];
}

/// <summary>A named volume in a node's data root that the cluster does not own.</summary>
public sealed record PlainVolume
{
    public required string Name { get; init; }
    public DateTimeOffset CreatedAt { get; init; }
    public bool HasFiles { get; init; }

    /// <summary>The <see cref="OwnedVolume.Id"/> of the last record that owned it.</summary>
    public string? FormerOwner { get; init; }
}
