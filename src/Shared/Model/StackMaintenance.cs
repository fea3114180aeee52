namespace Orchestrator.Shared.Model;

/// <summary>A stack whose routes respond with 503 and a page, in place of its tasks.</summary>
public sealed record StackMaintenance
{
    public string Stack { get => field ?? ""; init; } = "";

    public DateTimeOffset Since { get; init; }
}
