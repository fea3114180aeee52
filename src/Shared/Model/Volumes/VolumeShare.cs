namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The primary of a volume serves it to other nodes. src/Worker/Volumes/SharedFolders/README.md has the protocol.</summary>
public sealed record VolumeShare
{
    /// <summary>The services whose spec or tasks mount it as a shared folder. Their slots are no <see cref="OwnedVolume.Users"/>.</summary>
    public IReadOnlyList<ServiceId> Services { get; init => field = value ?? []; } = [];

    /// <summary>The nodes of those tasks. Only they and the primary may connect to the server.</summary>
    public IReadOnlyList<NodeId> Clients { get; init => field = value ?? []; } = [];
}
