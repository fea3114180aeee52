namespace Orchestrator.Shared.Model;

/// <summary>A stack whose routes respond with 503 and a page, in place of its tasks.</summary>
public sealed record StackMaintenance
{
    /// <summary>The name of the query's parameter and of the cookie that have the <see cref="Key"/>.</summary>
    public const string KeyName = "orch-maintenance";

    public string Stack { get => field ?? ""; init; } = "";

    public DateTimeOffset Since { get; init; }

    /// <summary>A request with it gets past the maintenance. Null: none does.</summary>
    public string? Key { get; init; }
}
