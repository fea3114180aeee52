using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Advice;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>A way to provoke a problem, and the command of it that is typed.</summary>
internal sealed record AdviceCase(AdviceStep Step, Func<AdviceLab, Task> Provoke)
{
    /// <summary>Tells the cases of one command apart.</summary>
    internal string? Variant { get; init; }

    internal string Name => string.Join(' ', new[] { Step.Type.Code, Step.Word, Variant }.OfType<string>());

    /// <summary>The problem's own command ends it.</summary>
    internal static AdviceCase Ends(ProblemType type, Func<AdviceLab, Task> provoke) => new(new(type), provoke);

    /// <summary>The problem's own command prints the pattern.</summary>
    internal static AdviceCase Shows(ProblemType type, string pattern, Func<AdviceLab, Task> provoke) =>
        new(new(type) { Shows = pattern }, provoke);
}
