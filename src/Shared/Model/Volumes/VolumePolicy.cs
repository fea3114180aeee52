using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The rule for a task that must leave the node of its volume.</summary>
[JsonConverter(typeof(StrictEnumConverter<VolumeDataMode>))]
public enum VolumeDataMode
{
    /// <summary>As in Swarm: the task may start elsewhere, on an empty volume.</summary>
    [JsonStringEnumMemberName("local")] Local,

    /// <summary>The data moves with the task, and the task waits while its data cannot be reached.</summary>
    [JsonStringEnumMemberName("follow")] Follow,
}

/// <summary>A volume's settings from <c>x-orch</c>. Mounts carry them as the volume's labels (<c>VolumeLabels</c>).</summary>
public sealed record VolumePolicy
{
    /// <summary>Null: the cluster's default. Standby copies imply <see cref="VolumeDataMode.Follow"/>.</summary>
    public VolumeDataMode? Data { get; init; }

    /// <summary>The number of standby copies on other nodes.</summary>
    public int Copies { get; init; }

    /// <summary>The time between two instants that are copied to the standbys.</summary>
    [JsonConverter(typeof(NanosecondsConverter))]
    public TimeSpan Every { get => field == TimeSpan.Zero ? TimeSpan.FromMinutes(1) : field; init; }

    public VolumeBackupPolicy? Backup { get; init; }

    /// <param name="cluster">The cluster's default.</param>
    public bool Follows(VolumeDataMode? cluster) => Copies > 0 || (Data ?? cluster) == VolumeDataMode.Follow;
}

/// <summary>The scheduled backups of a volume.</summary>
public sealed record VolumeBackupPolicy
{
    /// <summary>A repository as restic names it: a folder, <c>sftp:…</c> or <c>s3:…</c>.</summary>
    public required string To { get; init; }

    /// <summary>A cron expression in UTC; null: only on request.</summary>
    public string? Schedule { get; init; }

    /// <summary>The number of snapshots to keep by restic's periods, such as <c>last</c> or <c>daily</c>.</summary>
    public IReadOnlyDictionary<string, string> Keep { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>The name of the secret with the repository's password.</summary>
    public required string Password { get; init; }

    /// <summary>The name of a secret with lines <c>NAME=VALUE</c> for restic's environment.</summary>
    public string? Env { get; init; }

    /// <summary>A command that runs in the volume's task before the instant is taken, such as a dump.</summary>
    public IReadOnlyList<string> Before { get; init => field = value ?? []; } = [];
}
