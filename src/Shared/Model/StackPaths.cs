using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model;

/// <summary>
/// The part of a deploy's request from which the manager resolves its mounts: what the stack file says beyond the Engine API, and what the
/// client has found on its machine. The services' mounts are as the file has them.
/// </summary>
public sealed record StackPaths
{
    public IReadOnlyList<StatedSource> Sources { get; init => field = value ?? []; } = [];

    /// <summary>The stack's <c>x-orch.volumes</c>, as labels.</summary>
    public IReadOnlyDictionary<string, string> VolumeDefaults { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>The full names of the file's volumes.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>Those of them that the file states, by <c>name</c> or <c>external</c>.</summary>
    public IReadOnlyList<string> FixedVolumes { get; init => field = value ?? []; } = [];

    public string? Dialect { get; init; }

    /// <summary>Nothing reads it. Clients of 0.15.0 send it, and a request must have no unknown member.</summary>
    public bool IsDialectStated { get; init; }

    /// <summary>The images that the client could read.</summary>
    public IReadOnlyList<DeclaredVolumes> Images { get; init => field = value ?? []; } = [];

    /// <summary>The services that <c>--only</c> leaves out. They share sources with the others.</summary>
    public IReadOnlyList<ServiceSpec> Skipped { get; init => field = value ?? []; } = [];

    /// <summary>The services on which a migration depends although the file does not say so.</summary>
    public IReadOnlyList<string> ImpliedDependencies { get; init => field = value ?? []; } = [];

    public IReadOnlyList<SentFolder> Sent { get; init => field = value ?? []; } = [];

    public IReadOnlyList<HeldFolder>? HeldBack { get; init; }
}

/// <summary>The kind of file that the client's machine has at a place.</summary>
[JsonNames]
public enum CheckoutEntry
{
    /// <summary>The client has no folder, or the path is a socket or a device, which means something only on its own host.</summary>
    [JsonStringEnumMemberName("unsendable")] Unsendable,

    [JsonStringEnumMemberName("missing")] Missing,
    [JsonStringEnumMemberName("file")] File,
    [JsonStringEnumMemberName("folder")] Folder,
}

/// <summary>The source of some bind mounts, or the mount of a volume, as a stack file states it.</summary>
/// <param name="Key">The absolute source of a bind mount; for a volume, <see cref="KeyOf"/>.</param>
public sealed record StatedSource(string Key)
{
    /// <summary>The file, line and column of its first mount.</summary>
    public string At { get; init => field = value ?? ""; } = "";

    /// <summary>Such as <c>./data</c>; null for an absolute path outside of the project.</summary>
    public string? Place { get; init; }

    /// <summary>Compose would create it if it is missing.</summary>
    public bool MayCreate { get; init; }

    /// <summary>The settings of a volume in its <c>x-orch</c>, as labels.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>The former source of the same data: a place, a node's path, or a volume's key or name.</summary>
    public string? MovedFrom { get; init; }

    public bool IsShared { get; init; }
    public CheckoutEntry Entry { get; init; }

    /// <summary>The reason why the client cannot read it.</summary>
    public string? Error { get; init; }

    /// <summary>Its path on the client's machine, and <c>git:</c> with that in its repository. They outlast a move of the file.</summary>
    public IReadOnlyList<string> Locations { get; init => field = value ?? []; } = [];

    [JsonIgnore] public bool IsLocal => Settings.GetValueOrDefault(VolumePolicy.DataLabel) == "local";

    /// <summary>It has a setting that only a volume can have.</summary>
    [JsonIgnore] public bool AsksForVolume => Settings.Count > 0 && !IsLocal;

    /// <param name="service">Its key in the file.</param>
    public static string KeyOf(string service, string target) => $"services.{service}:{target}";
}

/// <summary>The paths of an image's <c>VOLUME</c> instructions.</summary>
public sealed record DeclaredVolumes(string Image)
{
    public IReadOnlyList<string> Targets { get; init => field = value ?? []; } = [];
}

/// <summary>The files of a <see cref="PlannedFolder"/> after its upload.</summary>
public sealed record SentFolder(string Place, string? Volume, string Image)
{
    /// <summary>The services that mount only parts without a change. They keep their version, and so their tasks.</summary>
    public IReadOnlyList<string> Unaffected { get; init => field = value ?? []; } = [];
}

/// <summary>A path whose files travel with the stack.</summary>
/// <param name="Record">Its <see cref="MountRecord.Files"/> is the version that an upload changes.</param>
public sealed record PlannedFolder(MountRecord Record)
{
    /// <summary>Its volume holds no data, and no service has mounted it so far. It gets every file of the checkout.</summary>
    public bool IsNew { get; init; }

    /// <summary>The paths below it that are volumes of their own.</summary>
    public IReadOnlyList<string> Excluded { get; init => field = value ?? []; } = [];

    [JsonIgnore] public string Place => Record.Source;

    [JsonIgnore] public string Subject => $"{(Record.FileName is null ? "Folder" : "File")} {Place}";
}

/// <summary>Response of <c>POST /orch/stacks/{name}/mounts</c>: the files that a client has to send before its deploy.</summary>
public sealed record MountDryRun
{
    /// <summary>The users of each are those of the request, with the versions that they have now.</summary>
    public IReadOnlyList<PlannedFolder> Folders { get; init => field = value ?? []; } = [];

    /// <summary>Each would refuse the deploy.</summary>
    public IReadOnlyList<string> Problems { get; init => field = value ?? []; } = [];
}
