namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>The observations of one step of a scenario with one program, by their labels.</summary>
/// <param name="Seen">Exit codes, and what the applications see. They are final when the step has ended.</param>
/// <param name="ReadState">Reads what follows a step with a delay, such as problems.</param>
internal sealed record Checkpoint(
    string Step, IReadOnlyDictionary<string, string> Seen, Func<Task<IReadOnlyDictionary<string, string>>> ReadState)
{
    /// <summary>The reason why the scenario has ended in this step, without all of its observations; null if it goes on.</summary>
    internal string? Stop { get; init; }

    /// <summary>The step's commands and their output, for a reader.</summary>
    internal string Log { get; init; } = "";
}

/// <summary>A scenario with one program. After each step it calls <paramref name="report"/>, which waits for the other program.</summary>
internal delegate Task ScenarioRun(Func<Checkpoint, Task> report);
