using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Manager.Backups.State;

/// <summary>The second line of a backup. It can be read without the passphrase, and is authenticated with the content.</summary>
public sealed record BackupHeader
{
    internal const string ByPassphrase = "passphrase";
    internal const string ByKey = "key";

    /// <summary>The release that wrote the backup.</summary>
    public required string Release { get; init; }

    public required DateTimeOffset Created { get; init; }

    /// <summary>The id of the swarm.</summary>
    public required string Swarm { get; init; }

    /// <summary>The host name of the manager that wrote it.</summary>
    public required string Host { get; init; }

    /// <summary><c>passphrase</c> or <c>key</c>.</summary>
    public required string SealedBy { get; init; }

    /// <summary>Random for each backup, so that each one has a key of its own.</summary>
    public required byte[] Salt { get; init; }

    /// <summary>With a passphrase: the rounds of PBKDF2.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Rounds { get; init; }

    /// <summary>With a key: the public half of a key pair that was made for this backup alone (SubjectPublicKeyInfo).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public byte[]? Sender { get; init; }
}

[JsonTypes(typeof(BackupHeader))]
internal static partial class BackupJson;
