using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>
/// Notices a server that hangs: it replies to no call of its own node's mount, which is probed every few seconds, although neither a freeze
/// nor its disk holds it. That takes less time than a client keeps its locks for, so the next server gives them back.
/// </summary>
internal sealed class ServerWatch(ActiveVolume volume, SharedFolderAgent agent)
{
    private const int StalledSeconds = 2, HungChecks = 8;

    private TimeSpan frozenTime;
    private int checks;

    /// <summary>Call it each second.</summary>
    internal bool IsHung(ContainerRecord server)
    {
        var (store, name, before) = (volume.Context.Services.Store, volume.Context.Name, frozenTime);
        frozenTime = store.FrozenTime([name]);
        var wasFrozen = server.Paused || frozenTime != before || store.IsAnyFrozen([name]);
        var isStalled = agent.StalledSeconds(volume.Role.Record.Id) >= StalledSeconds;
        checks = isStalled && !wasFrozen && !WaitsForDisk(server.Pid) ? checks + 1 : 0;
        if (checks < HungChecks)
            return false;
        checks = 0;
        return true;
    }

    /// <summary>The next server would wait too.</summary>
    private static bool WaitsForDisk(int pid)
    {
        var threads = FormattableString.Invariant($"/proc/{pid}/task");
        return FileTree.Names(threads)
            .Any(thread => KernelFile.ReadOrNull($"{threads}/{thread}/status")?.Contains("\nState:\tD", StringComparison.Ordinal) == true);
    }
}
