using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>
/// The reasons why containers of one mount were killed, for the status of their tasks. Each is a file that is written before the kill,
/// because the daemon can see the exit before it hears from the relay.
/// </summary>
internal sealed class KillReasons(string clientFolder)
{
    internal void Add(string container, string reason)
    {
        try
        {
            File.WriteAllText(PathOf(container), reason);
        }
        catch (IOException)
        {
            // The kill must not depend on room in the exec root. The node's log has the reason too.
        }
    }

    internal string? Take(string container)
    {
        var reason = KernelFile.ReadOrNull(PathOf(container));
        if (reason is not null)
            File.Delete(PathOf(container));
        return reason;
    }

    private string PathOf(string container) => Path.Combine(clientFolder, $"killed-{container}");
}
