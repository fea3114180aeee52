using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>
/// Runs the command of a RUN step, normally in a short-lived container. The overlay is mounted with <c>redirect_dir=off,metacopy=off</c>,
/// and mount points that the container adds for itself are removed from the upper directory afterwards.
/// </summary>
public interface IBuildRunner
{
    /// <summary>
    /// Runs the command to its end and returns the exit code. The changes to the file system are then in <see cref="BuildStep.UpperDir"/>.
    /// </summary>
    Task<int> RunAsync(BuildStep step, BuildOutput output, CancellationToken stop);

    /// <summary>Finds the limits and other settings that steps cannot have on this host.</summary>
    IReadOnlyList<Problem> Check(HostConfig settings);
}

/// <summary>Receives what the command writes; called from one thread at a time, the bytes are valid only during the call.</summary>
public delegate void BuildOutput(BuildStream stream, ReadOnlySpan<byte> bytes);

/// <summary>The output stream of a build step: stdout or stderr.</summary>
public enum BuildStream
{
    Stdout = 1,
    Stderr = 2,
}

/// <summary>One command to run on an overlay of given layers.</summary>
public sealed record BuildStep
{
    /// <summary>Unique for this run, usable as container id.</summary>
    public required string Id { get; init; }

    /// <summary>Lower directories, top first; empty when the stage started from scratch and has no layer yet.</summary>
    public required ImmutableArray<string> LowerDirs { get; init; }

    /// <summary>Empty directory made for this step on the same file system as <see cref="WorkDir"/>; becomes the layer.</summary>
    public required string UpperDir { get; init; }

    /// <summary>Overlayfs's work directory.</summary>
    public required string WorkDir { get; init; }

    public required ImmutableArray<string> Argv { get; init; }
    public required ImmutableArray<string> Env { get; init; }
    public required string Cwd { get; init; }

    /// <summary>As in USER: name or number, optionally <c>:group</c>; empty is root.</summary>
    public required string User { get; init; }

    /// <summary>Network, limits, security and lines for /etc/hosts.</summary>
    public HostConfig Host { get; init; } = new();

    /// <inheritdoc cref="BuildRequest.IsPreview"/>
    public bool IsPreview { get; init; }

    /// <inheritdoc cref="BuildRequest.ClosesMetadata"/>
    public bool ClosesMetadata { get; init; }

    public ImmutableArray<StepMount> Mounts { get; init; } = [];

    /// <summary>Secrets that the step sees as files. They are never on a disk.</summary>
    public ImmutableArray<StepSecret> Secrets { get; init; } = [];
}

/// <summary>A mount that a step sees and that does not become a part of its layer.</summary>
/// <param name="Target">The absolute path in the step.</param>
/// <param name="HostPath">A directory, file or socket of the host; null: a new file system in memory.</param>
public sealed record StepMount(string Target, string? HostPath)
{
    public bool ReadOnly { get; init; }

    /// <summary>The most bytes of a file system in memory; 0: as many as the kernel allows.</summary>
    public long Size { get; init; }
}

/// <summary>A secret as a file.</summary>
public sealed record StepSecret(string Target, uint Uid, uint Gid, uint Mode, ReadOnlyMemory<byte> Bytes)
{
    public override string ToString() => Target;
}
