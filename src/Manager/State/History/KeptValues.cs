using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Manager.State.History;

/// <summary>The parts of a stack's earlier version that a rollback restores with today's values of the stored variables.</summary>
internal sealed record KeptValues
{
    /// <summary>They replace the version's items of the same keys.</summary>
    public IReadOnlyList<StackItem> Items { get; init => field = value ?? []; } = [];

    /// <summary>The versions of secrets and configs that the items name, and that do not exist yet.</summary>
    public IReadOnlyList<RetiredPayload> Payloads { get; init => field = value ?? []; } = [];

    /// <summary>The fields of the new values. Only the plan reads them, so they are not stored here.</summary>
    [JsonIgnore] public IReadOnlyList<VariableField> Fields { get; init; } = [];

    internal StackItem? Find(StackItem item) => Items.FirstOrDefault(kept => kept.Key == item.Key);
}
