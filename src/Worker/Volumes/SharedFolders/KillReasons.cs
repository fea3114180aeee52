using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The reasons why containers of one mount were killed, for the status of their tasks. Each is a file that is written before the kill,
/// because the daemon can see the exit before it hears from the relay.
/// </summary>
internal sealed class KillReasons(string clientFolder)
{
    internal void Add(string container, string reason) => File.WriteAllText(PathOf(container), reason);

    internal string? Find(string container) => KernelFile.ReadOrNull(PathOf(container));

    private string PathOf(string container) => Path.Combine(clientFolder, $"killed-{container}");
}
