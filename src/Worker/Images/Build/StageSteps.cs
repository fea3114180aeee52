using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The stages of a Dockerfile for one platform, and their steps' positions among all steps of the build.</summary>
/// <param name="All">Every stage of the file.</param>
/// <param name="Needed">Those that are built. The last one is the result.</param>
/// <param name="Before">The number of steps before the first of these stages.</param>
/// <param name="Total">The number of steps of the whole build.</param>
internal sealed record StageSteps(ImmutableArray<Stage> All, ImmutableArray<Stage> Needed, int Before, int Total)
{
    /// <summary>The platform as it is shown before a step's text; empty: the build is for only one.</summary>
    public string Platform { get; init; } = "";

    /// <summary>The number of steps before a stage.</summary>
    internal int BeforeStage(Stage stage) => Before + Count(Needed.TakeWhile(n => n.Index < stage.Index));

    internal static int Count(IEnumerable<Stage> stages) => stages.Sum(s => s.Steps.Length + 1);
}
