using Microsoft.Extensions.Logging;

namespace Orchestrator.Shared.Hosting;

/// <summary>The dependencies of a loop: clock, logger and jitter.</summary>
public sealed record LoopServices(TimeProvider Time, ILogger Log)
{
    /// <summary>Returns numbers in [0, 1), which spread the delays of many hosts.</summary>
    public Func<double> Jitter { get; init; } = static () => 0;
}
