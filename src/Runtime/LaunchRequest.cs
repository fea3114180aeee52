using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime;

/// <summary>A request to the runtime to start a container.</summary>
public sealed record LaunchRequest
{
    public required string Id { get; init; }
    public required OciSpec Spec { get; init; }
    public required OverlayRoot Root { get; init; }
    public required LogTarget Log { get; init; }

    /// <summary>Run orch's own tiny init as pid 1: it starts the process, forwards signals to it and reaps orphans.</summary>
    public bool Init { get; init; }

    /// <summary>
    /// Whether to run without a system call filter when the spec has none. Otherwise such a container gets Docker's default profile for its
    /// capabilities, which the runtime compiles once and keeps.
    /// </summary>
    public bool SeccompUnconfined { get; init; }

    /// <summary>
    /// Whether to keep the container's stdin open for clients that attach. Otherwise it is empty. A container with a terminal reads from
    /// the terminal.
    /// </summary>
    public bool OpenStdin { get; init; }

    /// <summary>With <see cref="OpenStdin"/>: whether stdin ends when the first attached session closes its input or ends.</summary>
    public bool StdinOnce { get; init; }

    /// <summary>The terminal's initial size, if there is a terminal.</summary>
    public ConsoleSize? Console { get; init; }
}

/// <summary>The overlay mount for the container's root. The directories must exist; the runtime mounts and unmounts it.</summary>
public sealed record OverlayRoot
{
    /// <summary>Read-only layers, the topmost first; at least one.</summary>
    public required ImmutableArray<string> LowerLayers { get; init; }

    public required string Upper { get; init; }

    /// <summary>Empty directory on the file system of <see cref="Upper"/>.</summary>
    public required string Work { get; init; }

    /// <summary>The mount point, in the container's own mount namespace only.</summary>
    public required string Merged { get; init; }

    /// <summary>Whether <see cref="Merged"/> already holds the complete root, as in an OCI bundle. Then there are no layers.</summary>
    public bool IsReady { get; init; }

    public OverlayMount ToMount() => new(LowerLayers, Upper, Work);

    /// <inheritdoc cref="OverlayMount.PlainOptions"/>
    public string? PlainOptions() => ToMount().PlainOptions;
}

/// <summary>The format of a log's lines.</summary>
public enum LogFormat
{
    /// <summary>json-file, line for line as Docker's driver writes it.</summary>
    Json,

    /// <summary>The driver <c>local</c>: the text with some twenty bytes before it.</summary>
    Compact,

    /// <summary>Nothing is kept.</summary>
    None,
}

/// <summary>The path, format and rotation settings of a container's log.</summary>
public sealed record LogTarget
{
    public required string Path { get; init; }
    public LogFormat Format { get; init; }

    /// <summary>Once the file has this size, it is rotated before the next line, as Docker does; null: never.</summary>
    public long? MaxSizeBytes { get; init; }

    /// <summary>The number of files that are kept, the current one included (<c>x.log</c>, <c>x.log.1</c>, …).</summary>
    public int MaxFiles { get => Math.Max(1, field); init; } = 1;

    /// <summary>Whether rotated files are compressed (<c>x.log.1.gz</c>).</summary>
    public bool Compress { get; init; }

    /// <summary>Written with every line of json-file: the labels, variables and tag that the user selected.</summary>
    public ImmutableDictionary<string, string> Attributes { get; init =>
        field = value ?? ImmutableDictionary<string, string>.Empty; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>
    /// The size of the buffer for a slow disk; lines that do not fit are dropped. Null: there is no buffer, and the container waits for the
    /// disk.
    /// </summary>
    public long? BufferBytes { get; init; }
}

/// <summary>A container whose process has been executed.</summary>
public sealed record StartedContainer(string Id, int Pid, DateTimeOffset StartedAt);

/// <summary>The exit status of a container.</summary>
public sealed record ContainerExit
{
    public required string Id { get; init; }
    public required int Pid { get; init; }

    /// <summary>The exit code as a shell reports it: the status, or 128 + signal.</summary>
    public required int ExitCode { get; init; }

    /// <summary>The signal that ended the process, if one did.</summary>
    public int? Signal { get; init; }

    /// <summary>Whether the kernel killed a process of the container because its memory limit was reached.</summary>
    public bool OomKilled { get; init; }

    /// <summary>The number of those processes.</summary>
    public long OomKills { get; init; }

    public required DateTimeOffset ExitedAt { get; init; }

    /// <summary>
    /// Whether the status was lost because no shim was running to collect it. <see cref="ExitCode"/> is then 255 and counts as a failure.
    /// </summary>
    public bool Unknown { get; init; }
}

/// <summary>A container the runtime knows: running (no <see cref="Exit"/>) or ended and not yet deleted.</summary>
public sealed record ContainerRecord(string Id, int Pid, DateTimeOffset StartedAt, ContainerExit? Exit)
{
    /// <summary>Whether its processes are frozen.</summary>
    public bool Paused { get; init; }
}
