using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model;

/// <summary>The settings for the encryption of all traffic between nodes by WireGuard.</summary>
public sealed record WireGuardConfig
{
    public const int DefaultPort = 51820;

    public bool Enabled { get; init; }

    /// <summary>The UDP port. The links of successive keys take turns on it and on the next one.</summary>
    public int Port { get => field == 0 ? DefaultPort : field; init; }

    /// <summary>The age at which the nodes' keys are rotated.</summary>
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan KeyExpiry { get => field == TimeSpan.Zero ? TimeSpan.FromDays(30) : field; init; }

    /// <summary>Another number rotates the keys.</summary>
    public ulong ForceRotate { get; init; }
}

/// <summary>The stages of a change from one path to the next. Each begins when all nodes have finished the last.</summary>
[JsonNames]
public enum WireGuardStage
{
    /// <summary>Nodes use and accept only the current path.</summary>
    [JsonStringEnumMemberName("settled")] Settled,

    /// <summary>Nodes make their keys for the next link.</summary>
    [JsonStringEnumMemberName("keying")] Keying,

    /// <summary>Nodes accept packets on the next path too.</summary>
    [JsonStringEnumMemberName("accepting")] Accepting,

    /// <summary>Nodes send on the next path, as soon as a handshake has shown that it works.</summary>
    [JsonStringEnumMemberName("switching")] Switching,
}

/// <summary>One generation of the nodes' keys, and the UDP port of the links that use them.</summary>
public sealed record WireGuardGeneration(ulong Id, int Port);

/// <summary>The progress of the cluster's encryption, which the leader keeps. A path without a generation is plain VXLAN.</summary>
public sealed record WireGuardStatus
{
    /// <summary>Grows with each change of the status. Nodes report the last one that they have finished.</summary>
    public ulong Step { get; init; }

    public WireGuardStage Stage { get; init; }

    public WireGuardGeneration? Current { get; init; }

    /// <summary>The path that follows; no meaning while the stage is settled.</summary>
    public WireGuardGeneration? Next { get; init; }

    /// <summary>The time at which the current path came into force.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The <see cref="WireGuardConfig.ForceRotate"/> with which the newest generation began.</summary>
    public ulong ForceRotate { get; init; }

    /// <summary>Whether nodes have WireGuard links.</summary>
    [JsonIgnore] public bool HasLinks => Current is not null || Next is not null;

    /// <summary>Whether nodes neither send nor accept plain VXLAN.</summary>
    [JsonIgnore] public bool IsEnforced => Current is not null && (Stage == WireGuardStage.Settled || Next is not null);
}

/// <summary>A node's public key of one generation, in base64.</summary>
public sealed record WireGuardKey(ulong Generation, string PublicKey);

/// <summary>A node's part in the cluster's encryption, as the node reports it.</summary>
public sealed record NodeWireGuard
{
    /// <summary>The last <see cref="WireGuardStatus.Step"/> that the node has finished.</summary>
    public ulong Step { get; init; }

    /// <summary><c>kernel</c> or <c>wireguard-go</c>; null while the node has no link.</summary>
    public string? Implementation { get; init; }

    public WireGuardKey? Current { get; init; }

    public WireGuardKey? Next { get; init; }
}
