using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Steps;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>A progress event of a build, for clients that show every step by itself.</summary>
internal abstract record BuildEvent;

/// <summary>The event that the Dockerfile was parsed, before anything of it runs.</summary>
/// <param name="Problems">If there are any, the build ends.</param>
/// <param name="Warnings">Lint warnings about parts that work and may not do what their author wants.</param>
internal sealed record DockerfileRead(string Path, string Text, ImmutableArray<DockerfileProblem> Problems,
    ImmutableArray<DockerfileProblem> Warnings) : BuildEvent;

/// <summary>The event that a step has begun.</summary>
/// <param name="Step">Identifies the step within its build.</param>
internal sealed record StepBegan(string Step, string Name) : BuildEvent;

/// <summary>A part of what the step's command writes.</summary>
internal sealed record StepOutput(string Step, BuildStream Stream, string Text) : BuildEvent;

/// <summary>The progress of one thing that the step transfers.</summary>
/// <param name="Total">The size in bytes; 0: unknown.</param>
internal sealed record StepTransfer(string Step, string Part, long Current, long Total) : BuildEvent
{
    public bool IsComplete { get; init; }
}

/// <summary>The event that reports a build step as done, taken from the cache, or failed.</summary>
internal sealed record StepEnded(string Step) : BuildEvent
{
    public bool IsCached { get; init; }

    /// <summary>Null: the step succeeded.</summary>
    public string? Error { get; init; }

    /// <summary>The lines of the Dockerfile that failed; null if the step is not an instruction, or was cancelled.</summary>
    public (int First, int Last)? Lines { get; init; }
}
