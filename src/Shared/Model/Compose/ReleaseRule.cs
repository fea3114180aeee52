using static Orchestrator.Shared.Model.Compose.StackRelease;

namespace Orchestrator.Shared.Model.Compose;

/// <summary>
/// The table of all that differs by a stack's release: each rule with the releases whose stacks have it. A row exists only where two
/// released behaviours exclude each other. Code asks a row, and compares no releases itself.
/// </summary>
public sealed class ReleaseRule
{
    private readonly StackRelease[] releases;

    private ReleaseRule(params StackRelease[] releases) => this.releases = releases;

    /// <summary>Every deploy runs a completed service again. <c>x-orch.run</c> overrides the rule.</summary>
    public static ReleaseRule RerunsCompleted { get; } = new(V14);

    /// <summary>A detected Swarm dialect still lets a service without <c>deploy</c> settings end, or start slowly.</summary>
    public static ReleaseRule KeepsComposeDefaultsIfDetected { get; } = new(V13, V15);

    /// <summary>A failed script without <c>restart</c> is not retried.</summary>
    public static ReleaseRule GivesUpFailedScripts { get; } = new(Unknown, V14, V15);

    /// <summary>A service with data in a host path stops first, in spite of <c>start-first</c>.</summary>
    public static ReleaseRule StopsFirstForHostPaths { get; } = new(Unknown, V14, V15);

    /// <summary>A container that a client stops keeps its task, and is not replaced.</summary>
    public static ReleaseRule KeepsStoppedContainers { get; } = new(Unknown, V14, V15);

    /// <summary>The files are read with <c>COMPOSE_FILE</c>, <c>COMPOSE_PROJECT_NAME</c> and Compose's syntax of env files.</summary>
    public static ReleaseRule ReadsAsCompose { get; } = new(V14, V15);

    /// <summary><c>env_file: .env</c> passes all stored variables.</summary>
    public static ReleaseRule PassesStoredVariables { get; } = new(V14, V15);

    /// <summary><c>compose.orch.yml</c> is read although the command does not name it.</summary>
    public static ReleaseRule ReadsOrchFile { get; } = new(Unknown, V14, V15);

    /// <summary>A secret or config gets the mode of its file.</summary>
    public static ReleaseRule KeepsFileModes { get; } = new(V14, V15);

    public bool AppliesTo(StackRelease release) => releases.Contains(release);

    /// <param name="labels">Those of a service.</param>
    public bool AppliesTo(IReadOnlyDictionary<string, string> labels) => AppliesTo(StackReleases.FromLabels(labels));
}
