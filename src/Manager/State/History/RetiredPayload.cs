using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.History;

/// <summary>
/// A version of a secret or config that was replaced or pruned. It keeps its id, by which specs refer to it, but its name no longer leads
/// to it. Exactly one member is set.
/// </summary>
internal sealed record RetiredPayload
{
    public Secret? Secret { get; init; }
    public Config? Config { get; init; }

    internal StoredPayload Payload => (StoredPayload?)Secret ?? Config!;

    internal static RetiredPayload From(StoredPayload payload) => new() { Secret = payload as Secret, Config = payload as Config };
}
