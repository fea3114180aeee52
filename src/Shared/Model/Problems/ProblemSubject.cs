namespace Orchestrator.Shared.Model.Problems;

/// <summary>The object that has a problem. <see cref="ClusterProblem"/> describes the members.</summary>
public sealed record ProblemSubject(string Kind, string Id, string Name, string? Stack = null)
{
    public const string Cluster = "cluster", Node = "node", Volume = "volume", StackKind = "stack", Service = "service", Route = "route";

    /// <summary>A cause comes before its effects.</summary>
    private static readonly string[] Kinds = [Cluster, Node, Volume, StackKind, Service, Route];

    /// <summary>The words for a volume whose name means nothing to a user. They become the argument <c>title</c>.</summary>
    public string? Title { get; init; }

    public static ProblemSubject For(Node node) => new(Node, node.Id.Value, NodeFaults.NameOf(node));

    public static ProblemSubject For(Service service) =>
        new(Service, service.Id.Value, service.Spec.Name, service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel));

    public static int Rank(string kind) => Array.IndexOf(Kinds, kind);
}
