using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Worker.Volumes;

/// <summary>The record of a volume, <c>volume.json</c>. Only its owner, the mark of a kept copy and a device ever change.</summary>
internal sealed record StoredVolume
{
    public required string Name { get; init; }
    public required DateTimeOffset Created { get; init; }
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? NoTexts; } = NoTexts;

    /// <summary><c>local</c>, or the name of a plugin.</summary>
    public string Driver { get => field ?? VolumeRequestPlan.Local; init; } = VolumeRequestPlan.Local;

    /// <summary><c>local</c>; <c>global</c> if every host with the plugin sees the same volume.</summary>
    public string Scope { get => field ?? VolumeRequestPlan.Local; init; } = VolumeRequestPlan.Local;

    /// <summary>Options of the driver. The local one has <c>type</c>, <c>device</c> and <c>o</c>.</summary>
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? NoTexts; } = NoTexts;

    /// <summary>Null: the cluster does not own the volume.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public VolumeOwner? Owner { get; init; }

    /// <summary>The last owner of a volume that has none. It proves whose data this is when the host joins the cluster again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public VolumeOwner? FormerOwner { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public KeptCopy? Kept { get; init; }

    /// <summary>The data is in the volume's own folder, not on a device or with a plugin.</summary>
    internal bool IsDirectory => IsLocal && DeviceMountPlan.FromOptions(Options) is null;

    [JsonIgnore]
    internal bool IsLocal => Driver == VolumeRequestPlan.Local;

    private static readonly FrozenDictionary<string, string> NoTexts = FrozenDictionary<string, string>.Empty;
}

[JsonTypes(typeof(StoredVolume))]
internal static partial class VolumeJson;

/// <summary>A volume at one moment.</summary>
/// <param name="Mountpoint">Its directory on the host; empty for a plugin's volume that is not mounted.</param>
/// <param name="Users">Ids of the containers that use it, whether they run or not.</param>
internal sealed record VolumeView(StoredVolume Volume, string Mountpoint, IReadOnlyList<string> Users)
{
    internal bool IsAnonymous => Volume.Labels.ContainsKey(VolumeStore.AnonymousLabel);
}

/// <summary>An event of a volume: <c>create</c>, <c>mount</c>, <c>unmount</c> or <c>destroy</c>.</summary>
public sealed record VolumeEvent(string Action, string Name, IReadOnlyDictionary<string, string> Attributes);

/// <summary>The path and mode with which a container mounts a volume.</summary>
internal sealed record VolumeUse(string Destination, bool ReadOnly)
{
    /// <summary>The volume as the container's spec describes it.</summary>
    internal VolumeCreateRequest? Request { get; init; }
}

/// <summary>A container that exists when the daemon starts, and the volumes that it uses.</summary>
internal sealed record RecoveredVolumeUser(string Id, bool Running, IReadOnlyList<string> Volumes);
