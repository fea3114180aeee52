using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime;

/// <summary>
/// A request to exec another program in a running container. It joins the container's namespaces, cgroups and system call filter.
/// </summary>
public sealed record ExecLaunch
{
    /// <summary>Identifies the exec within its container. The exit in <see cref="IExecSession.Ended"/> has the same id.</summary>
    public required string ExecId { get; init; }

    /// <summary>
    /// The complete process: arguments, environment, directory, user, capabilities, no_new_privs. Nothing is inherited from the container's
    /// own process. With <see cref="OciProcess.Terminal"/> the program gets a terminal in the container.
    /// </summary>
    public required OciProcess Process { get; init; }

    /// <summary>Whether the program gets an input. Otherwise its stdin is empty.</summary>
    public bool Stdin { get; init; }

    /// <summary>Whether the caller receives the program's stdout. Otherwise it is discarded.</summary>
    public bool Stdout { get; init; }

    public bool Stderr { get; init; }

    /// <summary>The terminal's initial size; null: 0 by 0, the kernel's default.</summary>
    public ConsoleSize? Console { get; init; }
}

/// <summary>A terminal's size in characters.</summary>
public readonly record struct ConsoleSize(int Rows, int Columns);
