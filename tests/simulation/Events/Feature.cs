using Orchestrator.Tests.Simulation.Advice;

namespace Orchestrator.Tests.Simulation.Events;

/// <summary>A row of the table in README.md.</summary>
/// <param name="StartAsync">Deploys the stack <c>app</c>, which uses the feature.</param>
/// <param name="CheckAsync">Asserts that the feature works now.</param>
internal sealed record Feature(string Name, Func<AdviceLab, Task> StartAsync, Func<AdviceLab, Task> CheckAsync)
{
    /// <summary>Asserts that it leaves the world alone in a cluster that is paused.</summary>
    internal Func<AdviceLab, Task> CheckPausedAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>It has the volume <see cref="AdviceLab.Volume"/>, with a standby.</summary>
    internal bool HasData { get; init; }
}
