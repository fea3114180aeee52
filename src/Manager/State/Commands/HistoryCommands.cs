using System.Collections.Frozen;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Gives a service the spec and the login of a version in its history.</summary>
internal sealed record RestoreService(ServiceId Id, int Number) : Command
{
    /// <inheritdoc cref="RestoreStack.Constraints"/>
    public IReadOnlyList<string>? Constraints { get; init; }
}

/// <summary>Brings back the services, secrets and configs of a version in a stack's history, all of them or none.</summary>
internal sealed record RestoreStack(string Name, int Number) : Command
{
    /// <summary>The services keep their numbers of replicas, and their backups, standby copies and protections.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool KeepsScale { get; init; }

    /// <summary>A deployer's placement constraints, which every spec that changes gets.</summary>
    public IReadOnlyList<string>? Constraints { get; init; }

    /// <summary>Null if the version is restored as it was.</summary>
    public History.KeptValues? KeptValues { get; init; }

    /// <summary>The ids for the services that have to be created again, by their names.</summary>
    public IReadOnlyDictionary<string, string> ServiceIds
    {
        get;
        init => field = value ?? FrozenDictionary<string, string>.Empty;
    } = FrozenDictionary<string, string>.Empty;
}

/// <summary>Gives a secret or config new data, as a new version, and updates the services that use it.</summary>
/// <param name="Id">The present version.</param>
/// <param name="Version">The object version that the client has read.</param>
/// <param name="NewId">The id for the new version.</param>
internal sealed record ReplacePayload(string Id, ulong Version, string NewId) : Command
{
    /// <summary>The new version. Either this or <see cref="Config"/> is set.</summary>
    public SecretSpec? Secret { get; init; }
    public ConfigSpec? Config { get; init; }

    /// <summary>The client is deploying this stack request by request, and updates its services itself.</summary>
    public string? DeployedStack { get; init; }

    internal StoredPayload ToPayload() =>
        Secret is null ? new Config { Id = NewId, Spec = Config ?? new() } : new Secret { Id = NewId, Spec = Secret };
}
