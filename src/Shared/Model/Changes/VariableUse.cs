namespace Orchestrator.Shared.Model.Changes;

/// <summary>
/// The effect on a deploy of a variable that another deployer has stored. Only the client reads the files, so it finds that.
/// </summary>
public sealed record VariableUse(string Name)
{
    /// <summary>The objects that depend on the variable, such as <c>services.shop_web</c>.</summary>
    public IReadOnlyList<string> Objects { get; init => field = value ?? []; } = [];

    /// <summary>The settings of a volume depend on it too.</summary>
    public bool AffectsVolumes { get; init; }
}
