using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.SharedFolders;

/// <summary>
/// Kills a server that hangs: it replies to no call of its own node's mount, which is probed every few seconds, although neither a freeze
/// nor its disk holds it. That takes less time than a client keeps its locks for. It does not ask the runtime, which may wait for a launch
/// that waits for this server.
/// </summary>
internal sealed class ServerWatch(ActiveVolume volume, SharedFolderAgent agent)
{
    private const int StalledSeconds = 2, HungChecks = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly VolumeServices services = volume.Context.Services;
    private volatile ContainerRecord? server;
    private volatile bool hasKilled;

    /// <summary>It has killed the server that it followed last.</summary>
    internal bool HasKilled => hasKilled;

    /// <param name="next">Null: none runs.</param>
    internal void Follow(ContainerRecord? next) => (server, hasKilled) = (next, false);

    internal async Task RunAsync(CancellationToken stop)
    {
        string[] names = [volume.Context.Name];
        for (var checks = 0; ;)
        {
            var frozenBefore = services.Store.FrozenTime(names);
            await Task.Delay(Interval, services.Time, stop);
            var wasFrozen = services.Store.FrozenTime(names) != frozenBefore || services.Store.IsAnyFrozen(names);
            var isStalled = agent.StalledSeconds(volume.Role.Record.Id) >= StalledSeconds;
            if (!isStalled || wasFrozen || server is not { Paused: false } running || WaitsForDisk(running.Pid))
            {
                checks = 0;
            }
            else if (++checks == HungChecks)
            {
                hasKilled = true;
                PidFd.Kill(running.Pid, Signals.Kill);
            }
        }
    }

    /// <summary>The next server would wait too.</summary>
    private static bool WaitsForDisk(int pid) => ProcessStat.ListThreads(pid).Exists(thread => ProcessStat.Read(thread)?.State == 'D');
}
