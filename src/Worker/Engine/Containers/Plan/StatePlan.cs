using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Supervision;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Computes a container's state after a start or an exit.</summary>
internal static class StatePlan
{
    /// <summary>The exit code after SIGKILL, also of a shell or an init whose child got it.</summary>
    internal const int Killed = 137;

    /// <summary>The time that a process may take to end after the kernel has killed it for memory.</summary>
    private static readonly TimeSpan OomExitTime = TimeSpan.FromSeconds(5);

    /// <param name="restarts">How often the container was restarted since a user last started it.</param>
    /// <param name="health">Null when it has no health check.</param>
    internal static StoredState Started(StoredState before, StartedRun run, int restarts, ContainerHealth? health) => before with
    {
        Status = ContainerStatus.Running,
        Paused = false,
        PausedForDisk = false,
        PausedForQuota = false,
        PausedForFolder = false,
        Pid = run.Process.Pid,
        ExitCode = 0,
        Error = "",
        OomKilled = false,
        OomKills = 0,
        ConsoleOomKills = 0,
        LastOomKillAt = null,
        EndedByOomKill = false,
        KilledForNode = false,
        ExitUnknown = false,
        StoppedByUser = false,
        StoppedByClient = false,
        StartedAt = run.Process.StartedAt,
        RestartCount = restarts,
        Health = health,
        Endpoints = run.Endpoints,
        Ports = run.Ports,
    };

    /// <summary>The state after a start that failed. A container that never ran stays created.</summary>
    internal static StoredState NotStarted(StoredState before, int exitCode, string error, DateTimeOffset now)
    {
        var hasRun = before.Status != ContainerStatus.Created;
        return before with
        {
            Status = hasRun ? ContainerStatus.Exited : ContainerStatus.Created,
            ExitCode = exitCode,
            Error = error,
            Pid = 0,
            Endpoints = [],
            Ports = [],
            FinishedAt = hasRun ? now : before.FinishedAt,
        };
    }

    /// <param name="restarts">Whether the container is restarted.</param>
    internal static StoredState Ended(StoredState before, ContainerExit exit, bool restarts) => before with
    {
        Status = restarts ? ContainerStatus.Restarting : ContainerStatus.Exited,
        Paused = false,
        Pid = 0,
        ExitCode = exit.ExitCode,
        OomKilled = exit.OomKilled || before.OomKilled,
        OomKills = Math.Max(before.OomKills, OomKills(exit)),
        EndedByOomKill = exit.ExitCode == Killed
            && (before.KilledForNode || OomKills(exit) > before.OomKills || exit.ExitedAt - before.LastOomKillAt < OomExitTime),
        ExitUnknown = exit.Unknown,
        Error = exit.Unknown ? "the exit code is unknown, because nothing saw the container end" : "",
        FinishedAt = exit.ExitedAt,
    };

    /// <summary>Describes the layer of a container that has ended. A signal gives the exit code 128 plus its number.</summary>
    internal static InheritedLayer LayerOf(StoredState ended, ulong inode) => new(
        inode, WasCompleted: ended is { ExitCode: 0, StoppedByUser: false },
        WasKilled: ended is { ExitUnknown: true } or { ExitCode: > 128 and < 160 });

    private static long OomKills(ContainerExit exit) => Math.Max(exit.OomKills, exit.OomKilled ? 1 : 0);
}
