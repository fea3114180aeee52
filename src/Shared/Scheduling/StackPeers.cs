using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Scheduling;

/// <summary>
/// The services that a metric or a placement rule can name: those of the same stack, by their keys in its file. A service outside of stacks
/// names others outside of stacks.
/// </summary>
public static class StackPeers
{
    public static string FullName(ServiceSpec owner, string key) => StackOf(owner) is { } stack ? $"{stack}_{key}" : key;

    /// <summary>The full name alone does not tell: <c>a_b_c</c> may belong to the stack <c>a</c> or <c>a_b</c>.</summary>
    public static bool AreInOneStack(ServiceSpec a, ServiceSpec b) => StackOf(a) == StackOf(b);

    public static string DescribeMissing(ServiceSpec owner, string key) =>
        StackOf(owner) is { } stack ? $"stack {stack} has no service {key}" : $"there is no service {key} outside of stacks";

    private static string? StackOf(ServiceSpec spec) => spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
}
