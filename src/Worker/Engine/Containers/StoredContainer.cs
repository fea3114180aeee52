using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.SharedFolders;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// A container's record (<c>config.json</c>). It is written when the container is created, and again when its name, limits or networks
/// change.
/// </summary>
public sealed record StoredContainer
{
    public required string Id { get; init; }
    public required string Name { get; init; }
    public required DateTimeOffset Created { get; init; }

    /// <summary>The image's config digest, <c>sha256:…</c>.</summary>
    public required string ImageId { get; init; }

    /// <summary>The request's config merged with the image's.</summary>
    public required ContainerConfig Config { get; init; }

    public required HostConfig HostConfig { get; init; }
    public NetworkingConfig? Networking { get; init; }

    /// <summary>
    /// The container is not on the network of its network mode. <see cref="Networking"/> then lists all networks that it is on.
    /// </summary>
    public bool LeftMode { get; init; }

    /// <summary>
    /// The id ranges that the container was created with. It keeps them, because its files have owners from these ranges. Null: the host's
    /// ids.
    /// </summary>
    public UserRemap? Remap { get; init; }

    /// <summary>The paths at which the container sees secrets and configs; their bytes are never stored.</summary>
    public IReadOnlyList<string>? MemoryFiles { get; init; }

    /// <summary>Only in records of release 0.14.0: the sources of its binds with <c>data: local</c>.</summary>
    public IReadOnlyList<string>? LocalPaths { get; init; }

    /// <summary>
    /// The names of the containers whose namespaces this one joins, by their ids in <see cref="HostConfig"/>. A container that was removed
    /// is replaced by the one that has its name now. Missing for a container that was named by its id.
    /// </summary>
    public IReadOnlyDictionary<string, string> JoinedNames { get =>
        field ?? FrozenDictionary<string, string>.Empty; init; } = FrozenDictionary<string, string>.Empty;

    /// <summary>Containers that this one finds by an alias on the default network.</summary>
    public IReadOnlyList<StoredLink> Links { get => field ?? []; init; } = [];

    /// <summary>Volumes, and mounts taken over from other containers: their sources do not follow from the request alone.</summary>
    public IReadOnlyList<StoredMount> Volumes { get => field ?? []; init; } = [];
}

/// <summary>A link of a container to another one, which may have been removed since.</summary>
public sealed record StoredLink(string ContainerId, string Alias);

/// <summary>A volume in a container, or a mount taken over from another container.</summary>
public sealed record StoredMount
{
    /// <summary><c>volume</c> or <c>bind</c>.</summary>
    public required string Type { get; init; }

    /// <summary>The volume's name; empty for a bind.</summary>
    public string Name { get => field ?? ""; init; } = "";

    /// <summary>The path on the host.</summary>
    public required string Source { get; init; }

    public required string Destination { get; init; }

    /// <summary>The volume's driver, if the user has named one; else empty.</summary>
    public string Driver { get => field ?? ""; init; } = "";

    /// <summary>The path inside the volume that is mounted; null: the whole volume.</summary>
    public string? Subpath { get; init; }

    /// <summary>The mode as the user wrote it.</summary>
    public string Mode { get => field ?? ""; init; } = "";

    public string Propagation { get => field ?? ""; init; } = "";
    public bool ReadOnly { get; init; }

    /// <summary>The options of the other container's bind, which say how the mounts below its source are shown.</summary>
    public BindOptions? Bind { get; init; }

    /// <summary>The image's content is not copied into the volume.</summary>
    public bool NoCopy { get; init; }

    /// <summary>The volume is on its primary, so this node's store knows nothing of the mount.</summary>
    internal bool IsSharedFolder => Type == "volume" && SharedFolderMounts.AreNamedBy(Labels);

    internal bool IsInStore => Type == "volume" && !IsSharedFolder;

    /// <summary>The user did not name the volume. On request, it is removed with its last container.</summary>
    public bool Anonymous { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get =>
        field ?? FrozenDictionary<string, string>.Empty; init; } = FrozenDictionary<string, string>.Empty;
    public IReadOnlyDictionary<string, string> Options { get =>
        field ?? FrozenDictionary<string, string>.Empty; init; } = FrozenDictionary<string, string>.Empty;
}

/// <summary>A container's state (<c>state.json</c>). For a running container, what the runtime reports takes precedence.</summary>
public sealed record StoredState
{
    public ContainerStatus Status { get; init; }

    /// <summary>The container is running, and its processes are paused.</summary>
    public bool Paused { get; init; }

    /// <summary>
    /// The node has paused the container for a full disk, and resumes it when there is room. It stays set after a person's unpause, so that
    /// the node does not pause it again while the person deletes files.
    /// </summary>
    public bool PausedForDisk { get; init; }

    /// <summary>The node has paused the container for its deployer's disk quota, and resumes it when the stacks fit again.</summary>
    public bool PausedForQuota { get; init; }

    /// <summary>The node has paused the container because a shared folder that it writes has grown beyond a limit.</summary>
    public bool PausedForFolder { get; init; }

    internal PauseCause? PauseCause => PausedForDisk ? Containers.PauseCause.Disk
        : PausedForQuota ? Containers.PauseCause.Quota
        : PausedForFolder ? Containers.PauseCause.Folder
        : null;

    internal StoredState With(PauseCause? cause) => this with
    {
        PausedForDisk = cause == Containers.PauseCause.Disk, PausedForQuota = cause == Containers.PauseCause.Quota,
        PausedForFolder = cause == Containers.PauseCause.Folder,
    };

    public int Pid { get; init; }
    public int ExitCode { get; init; }
    public string Error { get => field ?? ""; init; } = "";

    /// <summary>The kernel has killed a process of this run for memory. The container may have gone on.</summary>
    public bool OomKilled { get; init; }

    /// <summary>The number of those processes.</summary>
    public long OomKills { get; init; }

    /// <summary>The number of those that belonged to consoles.</summary>
    public long ConsoleOomKills { get; init; }

    /// <summary>The time of the last of those kills; null if it is not known.</summary>
    public DateTimeOffset? LastOomKillAt { get; init; }

    /// <summary>One of those kills, or an eviction, has ended the run.</summary>
    public bool EndedByOomKill { get; init; }

    /// <summary>The node's shortage, and not the container's own limit, ends the run or has ended it.</summary>
    public bool KilledForNode { get; init; }

    /// <summary>The exit was not seen, and the exit code 255 is only assumed.</summary>
    public bool ExitUnknown { get; init; }

    public DateTimeOffset? StartedAt { get; init; }
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>A user stopped the container.</summary>
    public bool StoppedByUser { get; init; }

    /// <summary>A client of the API has stopped the container, and may start it again. Neither a kill nor the agent sets it.</summary>
    public bool StoppedByClient { get; init; }

    /// <summary>A client is restarting the running task. It is not stored, because that call ends with the daemon.</summary>
    [JsonIgnore] public bool IsRestartedByClient { get; init; }

    /// <summary>The container's exit is a client's doing, and does not end its task.</summary>
    [JsonIgnore] public bool IsHeldByClient => StoppedByClient || IsRestartedByClient;

    /// <summary>Its task has ended, so another container may have its addresses, volumes and files. It never starts again.</summary>
    public bool IsRetired { get; init; }

    /// <summary>Set if the container has the writable layer of an earlier one.</summary>
    public InheritedLayer? Inherited { get; init; }

    public int RestartCount { get; init; }

    /// <summary>The removal in progress includes the container's anonymous volumes.</summary>
    public bool RemoveVolumes { get; init; }

    /// <summary>The result of the health check; null: the container has no check, or was never started.</summary>
    public ContainerHealth? Health { get; init; }

    /// <summary>One for each network.</summary>
    public IReadOnlyList<StoredEndpoint> Endpoints { get => field ?? []; init; } = [];

    public IReadOnlyList<StoredPort> Ports { get => field ?? []; init; } = [];

    /// <summary>
    /// Addresses on the cluster's networks that the container keeps until it gives them up, whether it runs or not. Empty for a task, whose
    /// addresses the managers keep.
    /// </summary>
    public IReadOnlyList<StoredAttachment> Attached { get => field ?? []; init; } = [];
}

/// <summary>A writable layer that a container has taken over, and the end of the run that left it.</summary>
/// <param name="Inode">That of the layer's directory. After a crash, it shows whether the directory has moved yet.</param>
/// <param name="WasCompleted">The program had exited with 0 by itself.</param>
/// <param name="WasKilled">The program had no time to clean up.</param>
public sealed record InheritedLayer(ulong Inode, bool WasCompleted, bool WasKilled);

/// <summary>An address that a manager assigned to the container, and the names that resolve to it.</summary>
public sealed record StoredAttachment(string NetworkId, string Address, IReadOnlyList<string> Aliases)
{
    public IReadOnlyList<string> Aliases { get; init => field = value ?? []; } = Aliases ?? [];

    /// <summary>Null if the network has no IPv6. Without IPv4, <see cref="Address"/> is empty.</summary>
    public string? Address6 { get; init; }
}

/// <summary>An interface that the container had or has.</summary>
public sealed record StoredEndpoint(
    string NetworkId, string NetworkName, string Address, int PrefixLength, string Gateway, string Mac, string Driver = "bridge")
{
    /// <summary>Null: the network has only IPv4.</summary>
    public string? Address6 { get; init; }

    public int PrefixLength6 { get; init; }

    public string? Gateway6 { get; init; }

    /// <summary>Ports are open at the container's IPv4 address, and not at the host's.</summary>
    public bool IsRouted { get; init; }

    /// <summary>The same for IPv6.</summary>
    public bool IsRouted6 { get; init; }

    internal IEnumerable<string> Addresses => new[] { Address, Address6 }.OfType<string>().Where(address => address.Length > 0);
}

/// <summary>A port that was published for the container.</summary>
public sealed record StoredPort(string Protocol, string? HostIp, int HostPort, int ContainerPort)
{
    /// <summary><c>0.0.0.0</c> or <c>::</c>, if the port is on every address of that family alone.</summary>
    public string? Wildcard { get; init; }
}

[JsonTypes(typeof(StoredContainer), typeof(StoredState), Options = JsonOptions.OmitNull)]
internal static partial class ContainerJson;
