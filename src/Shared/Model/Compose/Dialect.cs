namespace Orchestrator.Shared.Model.Compose;

/// <summary>The program whose defaults a stack has where Compose and Swarm read one file differently.</summary>
/// <remarks>
/// The stack's services store it as a label. So managers of every release keep it, a rollback takes it back, and each task's node has it.
/// </remarks>
public sealed class Dialect
{
    public const string Label = "orch.dialect";

    private Dialect(string name) => Name = name;

    public static Dialect Compose { get; } = new("compose");

    public static Dialect Swarm { get; } = new("swarm");

    /// <summary>The value of the label, and of <c>x-orch.dialect</c>.</summary>
    public string Name { get; }

    /// <summary>Returns null if no dialect has the name.</summary>
    public static Dialect? Find(string? name) => Array.Find([Compose, Swarm], dialect => dialect.Name == name);

    /// <summary>Returns null for a service that another client or a release before 0.14.0 has deployed.</summary>
    public static Dialect? FromLabels(IReadOnlyDictionary<string, string> labels) => Find(labels.GetValueOrDefault(Label));

    /// <summary>Release 0.13.0 has stored no dialect, but has given its words for Compose's defaults only to such services.</summary>
    /// <param name="labels">Those of a service.</param>
    public static bool IsCompose(IReadOnlyDictionary<string, string> labels) => FromLabels(labels) is { } stored
        ? stored == Compose
        : ComposeRules.Has(labels, ComposeRules.SlowStart) || ComposeRules.Has(labels, ComposeRules.OneShot);
}
