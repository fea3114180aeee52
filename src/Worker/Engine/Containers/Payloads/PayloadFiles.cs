namespace Orchestrator.Worker.Engine.Containers.Payloads;

/// <summary>The container's secrets and configs. They are kept in this process's memory only, and mounted at each start.</summary>
/// <param name="root">The folder below which they are mounted on the host during a start.</param>
/// <param name="files">Null: a container of an earlier daemon, which receives them again.</param>
internal sealed class PayloadFiles(string root, ContainerFiles? files)
{
    private volatile ContainerFiles? files = files;

    /// <summary>Takes effect at the next start; a running container already has its files.</summary>
    internal void Set(ContainerFiles given) => files = given;

    /// <summary>
    /// Creates the files of secrets and configs. Dispose of the result after the start, when the container has them mounted.
    /// </summary>
    /// <exception cref="IOException">This daemon has not received the files yet.</exception>
    internal MemoryFiles Make(StoredContainer container)
    {
        if (container.MemoryFiles is not { Count: > 0 } targets)
            return MemoryFiles.None;
        if (files is not { } given || !given.Targets.SequenceEqual(targets, StringComparer.Ordinal))
        {
            throw new IOException(
                $"its secrets and configs ({string.Join(", ", targets)}) are not available yet: after a restart, the daemon has to receive them from a manager again");
        }

        return MemoryFiles.Make(root, container.Id, given, container.Remap);
    }
}
