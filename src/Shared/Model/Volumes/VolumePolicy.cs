using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The rule for a task that must leave the node of its volume.</summary>
[JsonNames]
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
    /// <summary>The volume's label with <see cref="Data"/>.</summary>
    internal const string DataLabel = "orch.data";

    /// <summary>Null: the cluster's default. Standby copies and a shared folder imply <see cref="VolumeDataMode.Follow"/>.</summary>
    public VolumeDataMode? Data { get; init; }

    /// <summary>The number of standby copies on other nodes.</summary>
    public int Copies { get; init; }

    /// <summary>
    /// The time between two instants that are copied to the standbys (<see cref="CopyIntervals"/>). A record that Apply makes has a minute
    /// in every release.
    /// </summary>
    [JsonAs(typeof(NanosecondsContract))]
    public TimeSpan Every { get => field == TimeSpan.Zero ? TimeSpan.FromMinutes(1) : field; init; }

    public VolumeBackupPolicy? Backup { get; init; }

    /// <param name="cluster">The cluster's default.</param>
    public bool Follows(VolumeDataMode? cluster) => Copies > 0 || (Data ?? cluster) == VolumeDataMode.Follow;
}

/// <summary>The scheduled backups of a volume.</summary>
public sealed record VolumeBackupPolicy
{
    public const string Requested = "requested";

    /// <summary>A repository as restic names it: a folder, <c>sftp:…</c> or <c>s3:…</c>.</summary>
    public required string To { get; init; }

    /// <summary>A cron expression in UTC; null: only on request.</summary>
    public string? Schedule { get; init; }

    /// <summary>
    /// The number of scheduled snapshots to keep by restic's periods, such as <c>last</c> or <c>daily</c>. The key
    /// <see cref="Requested"/> counts the snapshots that were made on request.
    /// </summary>
    public IReadOnlyDictionary<string, string> Keep { get; init => field = value ?? Empty.Map; } = Empty.Map;

    /// <summary>The name of the secret with the repository's password.</summary>
    public required string Password { get; init; }

    /// <summary>The name of a secret with lines <c>NAME=VALUE</c> for restic's environment.</summary>
    public string? Env { get; init; }

    /// <summary>A command that runs in a task before the instant is taken, such as a checkpoint.</summary>
    public IReadOnlyList<string> Before { get; init => field = value ?? []; } = [];

    /// <summary>The service that runs <see cref="Before"/>, with or without its stack's prefix. Null: one that writes the volume.</summary>
    public string? BeforeService { get; init; }

    /// <summary>A command whose output is saved in place of the files.</summary>
    public IReadOnlyList<string>? Dump { get; init; }

    /// <summary>As <see cref="BeforeService"/>.</summary>
    public string? DumpService { get; init; }

    /// <summary>A cron expression in UTC for test restores; null: only on request.</summary>
    public string? Verify { get; init; }

    public bool UsesSecret(string name) => Password == name || Env == name;

    /// <summary>The settings that open the repository, and no others.</summary>
    public VolumeBackupPolicy AccessOnly() => new() { To = To, Password = Password, Env = Env };
}
