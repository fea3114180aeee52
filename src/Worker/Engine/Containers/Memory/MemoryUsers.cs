using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>Lists and evicts the engine's users of memory. It reads their cgroups itself, because the shim may be paged out.</summary>
internal sealed class MemoryUsers(ContainerServices services, ContainerIndex index, ExecService execs)
{
    /// <summary>A program that keeps data has written some within this time of its start.</summary>
    private static readonly TimeSpan FirstWriteTime = TimeSpan.FromMinutes(1);

    internal MemoryKills Kills => services.MemoryKills;

    /// <summary>The container's writable volumes that do not count as data.</summary>
    /// <param name="unwritten">The volumes in which the node has found no write.</param>
    internal IReadOnlyCollection<string> ListUnwritten(ContainerSnapshot running, IReadOnlyCollection<string> unwritten)
    {
        if (running.Container.Volumes.Count == 0 || AgeOf(running.State.StartedAt) < FirstWriteTime)
            return [];
        var writable = running.Container.Volumes.Where(mount => !mount.ReadOnly).Select(mount => mount.Name);
        return [.. writable.Where(name => unwritten.Contains(name, StringComparer.Ordinal))];
    }

    internal IEnumerable<ContainerSnapshot> ListRunning() => index.All().Select(one => one.Snapshot).Where(one => one.IsRunning);

    internal IEnumerable<int> ListPids(StoredContainer container) => services.CgroupOf(container.Id, container.HostConfig).ListPids();

    /// <param name="unwritten">The volumes in which the node has found no write.</param>
    internal List<MemoryUser> List(IReadOnlyCollection<string> unwritten)
    {
        var users = new List<MemoryUser>();
        foreach (var (id, step) in services.RunningSteps)
        {
            users.Add(new(MemoryUser.BuildName, MemoryRank.Build, step.Cgroup.HeldMemory())
            {
                Id = id, IsEvictable = true, Age = AgeOf(step.StartedAt),
            });
        }

        foreach (var running in ListRunning())
        {
            var (container, host) = (running.Container, running.Container.HostConfig);
            var rank = MemoryRankPlan.Rank(container, ListUnwritten(running, unwritten));
            users.Add(new(MemoryUser.NameOf(container), rank, services.CgroupOf(container.Id, host).HeldMemory())
            {
                Id = container.Id, Score = MemoryRankPlan.Score(host, rank), IsEvictable = MemoryRankPlan.IsEvictable(host, rank),
                Age = AgeOf(running.State.StartedAt),
            });
            users.AddRange(ListConsoles(container));
        }

        return users;
    }

    /// <summary>Kills at once: a program that cleans up needs the memory that the node lacks.</summary>
    internal async Task EvictAsync(MemoryUser victim, CancellationToken stop)
    {
        if (victim.ConsolePid > 0)
            PidFd.Kill(victim.ConsolePid, Signals.Kill);
        else if (services.RunningSteps.TryGetValue(victim.Id, out var step))
            await step.EvictAsync(stop);
        else if (index.TryGet(victim.Id) is { } supervisor)
            await supervisor.EvictAsync();
    }

    /// <summary>
    /// A console loses only its largest process, whose parent collects it. Killed orphans would pass to the container's first process, and
    /// PostgreSQL takes such a child for a crash of its own.
    /// </summary>
    private IEnumerable<MemoryUser> ListConsoles(StoredContainer container)
    {
        var sessions = execs.ListConsoles(container.Id).FindAll(exec => exec.State.Stage == ExecStage.Running);
        if (sessions.Count == 0)
            yield break;
        var processes = ListPids(container).Select(ProcessMemory.Read).OfType<ProcessMemory>().ToList();
        foreach (var session in sessions)
        {
            if (processes.Where(process => process.Session == session.State.Pid).MaxBy(process => process.Bytes) is not { } biggest)
                continue;
            yield return new(MemoryUser.ConsoleNameOf(container), MemoryRank.Job, biggest.Bytes)
            {
                Id = container.Id, ConsolePid = biggest.Pid, Score = MemoryRankPlan.Score(container.HostConfig, MemoryRank.Job),
                IsEvictable = MemoryRankPlan.IsEvictable(container.HostConfig, MemoryRank.Job),
            };
        }
    }

    private TimeSpan AgeOf(DateTimeOffset? start) => (services.Time.GetUtcNow() - start) ?? TimeSpan.Zero;
}
