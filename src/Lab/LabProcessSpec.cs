using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Lab;

/// <summary>A program to run inside a host.</summary>
public sealed record LabProcessSpec
{
    public required ImmutableArray<string> Arguments { get; init; }
    public required ImmutableArray<string> Environment { get; init; }

    /// <summary>The working directory. If the host does not have it, the program starts in the root directory.</summary>
    public string Folder { get; init; } = "/";

    /// <summary>
    /// Gives the program its own process group in this session, so that it can own the terminal. This process's group has no id inside the
    /// host.
    /// </summary>
    public bool OwnGroup { get; init; }

    /// <summary>
    /// The log file of a program in the background, which has its own session and no input. Null: the program uses this process's stdio and
    /// terminal.
    /// </summary>
    public SafeFileHandle? Log { get; init; }
}
