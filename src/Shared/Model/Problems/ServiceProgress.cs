namespace Orchestrator.Shared.Model.Problems;

/// <summary>The numbers of a service's slots that have reached its present spec.</summary>
/// <param name="Finished">Their tasks have done their work, for good or until their next period.</param>
public sealed record ServiceProgress(ulong Running, ulong Finished, ulong Desired);
