namespace Orchestrator.Worker.Engine.Containers;

/// <summary>No container has the id, prefix or name (404).</summary>
internal sealed class ContainerNotFoundException(string reference) : Exception($"No such container: {reference}");

/// <summary>No exec has the id, or it has been forgotten (404).</summary>
internal sealed class ExecNotFoundException(string id) : Exception($"No such exec instance: {id}");

/// <summary>The container's state, or another container's name, does not allow the operation (409).</summary>
internal sealed class ContainerConflictException(string message) : Exception(message);

/// <summary>The container's log driver keeps no log that could be read (501).</summary>
internal sealed class LogsNotKeptException() : Exception("configured logging driver does not support reading");

/// <summary>
/// The container's program could not be started, and the container is not running. As in Docker, the status is 400 for codes 126 and 127,
/// else 500.
/// </summary>
internal sealed class ContainerStartException(string message, int exitCode, Exception? inner = null) : Exception(message, inner)
{
    public int ExitCode { get; } = exitCode;
}

/// <summary>No file or directory at the path in the container (404).</summary>
internal sealed class ContainerPathException(string container, string path, string detail = "")
    : Exception($"Could not find the file {path} in container {container}{detail}");

/// <summary>The container's root or one of its volumes is read-only (403).</summary>
internal sealed class ContainerReadOnlyException(string message, Exception inner) : Exception(message, inner);
