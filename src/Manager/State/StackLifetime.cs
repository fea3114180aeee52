namespace Orchestrator.Manager.State;

/// <summary>The record that makes a stack a preview. Only the stack's first deploy creates it.</summary>
/// <param name="ExpiresAt">The time of the last deploy, plus the lifetime.</param>
internal sealed record StackLifetime(string Stack, TimeSpan ExpireAfter, DateTimeOffset ExpiresAt)
{
    /// <summary>True from the stack's first deploy until all of its data is gone.</summary>
    internal static bool IsPreview(ClusterState state, string? stackName) =>
        stackName is not null && state.Lifetimes.ContainsKey(stackName);
}
