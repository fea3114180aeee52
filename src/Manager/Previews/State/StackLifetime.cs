using System.Text.Json.Serialization;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Previews.State;

/// <summary>The record that makes a stack a preview. Only the stack's first deploy creates it.</summary>
/// <param name="ExpiresAt">The time of the last deploy, plus the lifetime.</param>
internal sealed record StackLifetime(string Stack, TimeSpan ExpireAfter, DateTimeOffset ExpiresAt)
{
    /// <summary>The log index of the last deploy, or of the start of the removal. The leader's commands name it.</summary>
    public ulong Revision { get; init; }

    /// <summary>
    /// The name of the user who made it; empty for a client that is no user. Null if no owner was recorded: every pattern then covers it.
    /// </summary>
    public string? Owner { get; init; }

    /// <summary>The stacks whose backups have filled its volumes; null: none.</summary>
    public IReadOnlyList<string>? DataSources { get; init; }

    /// <summary>The volumes that the stack has declared when they did not exist, by their expanded names. Only these go.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>The names under which other services have mounted some of these volumes. Those volumes stay for good.</summary>
    public IReadOnlyList<string> SharedVolumes { get; init => field = value ?? []; } = [];

    /// <summary>The host names that its routes have had.</summary>
    public IReadOnlyList<string> Hosts { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The cluster has gone on from a state that may be old. The name may have been an ordinary stack's since, so the preview does not
    /// expire until an admin's deploy states its lifetime again.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool IsSuspended { get; init; }

    /// <summary>Set from the start of the removal. Nothing takes a removal back, and the name is not free before its end.</summary>
    public StoredRemoval? Removal { get; init; }

    /// <summary>Null if the preview waits for no deadline.</summary>
    internal DateTimeOffset? Deadline => IsSuspended || Removal is not null ? null : ExpiresAt;

    /// <summary>True from the stack's first deploy until all of its data is gone.</summary>
    internal static bool IsPreview(ClusterState state, string? stackName) =>
        stackName is not null && state.Lifetimes.ContainsKey(stackName);

    /// <summary>Whether the labels are those of an object of a preview.</summary>
    internal static bool IsOfPreview(ClusterState state, IReadOnlyDictionary<string, string>? labels) =>
        IsPreview(state, labels?.GetValueOrDefault(StackSpec.NamespaceLabel));

    /// <summary>False after a plain removal of the stack, which leaves the data.</summary>
    internal bool IsDeployed(ClusterState state) => state.ServiceIndex.InStack(Stack).Any() || state.Deploys.ContainsKey(Stack);
}

/// <summary>The removal of a preview with its data.</summary>
internal sealed record StoredRemoval
{
    public PreviewRemoval Status { get; init => field = value ?? new(); } = new();

    /// <summary>The nodes that are known to have data of the stack. The removal waits for these also while they are down.</summary>
    public IReadOnlyList<NodeId> Nodes { get; init => field = value ?? []; } = [];
}
