using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Scheduling;

/// <summary>The words for a service's priority in stack files and flags.</summary>
public static class PriorityNames
{
    private static readonly ServicePriority[] Levels = [ServicePriority.Low, ServicePriority.Normal, ServicePriority.High];

    public static ReadOnlySpan<string> All => Array.ConvertAll(Levels, level => level.ToWireName());

    /// <summary>Null for any other text.</summary>
    public static ServicePriority? Parse(string? name) => All.IndexOf(name!) is >= 0 and var at ? Levels[at] : null;
}
