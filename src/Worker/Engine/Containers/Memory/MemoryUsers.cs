using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Containers.Execs;

namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>Lists and evicts the engine's users of memory. It reads their cgroups itself, because the shim may be paged out.</summary>
internal sealed class MemoryUsers(ContainerServices services, ContainerIndex index, ExecService execs)
{
    internal MemoryEvents Events => services.MemoryEvents;

    /// <param name="withStalls">Also reads how long each has waited for memory.</param>
    internal List<MemoryUser> List(bool withStalls)
    {
        var users = new List<MemoryUser>();
        foreach (var (id, step) in services.RunningSteps)
            users.Add(Measure(new(MemoryUser.BuildName, 0) { Key = id, Id = id, IsDisposable = true }, step.Cgroup));

        foreach (var running in index.All().Select(one => one.Snapshot).Where(one => one.IsRunning))
        {
            var (container, sessions) = (running.Container, execs.ListConsoles(running.Id));
            var cgroup = services.CgroupOf(container.Id, container.HostConfig);
            var user = Describe(running);
            var consoles = ListConsoles(user with { Name = MemoryUser.ConsoleNameOf(container) }, sessions, cgroup);
            user = Measure(user, cgroup);
            users.Add(user with
            {
                Bytes = Math.Max(0, user.Bytes - consoles.Sum(console => console.Bytes)),
                IsAtOwnLimit = withStalls && container.HostConfig.Memory > 0 && cgroup.IsAtMemoryLimit(),
                LastConsoleAt = sessions.Max(session => session.StartedAt),
            });
            users.AddRange(consoles);
        }

        return users;

        MemoryUser Measure(MemoryUser user, CgroupReader cgroup) =>
            user with { Bytes = cgroup.HeldMemory(), Stalled = withStalls ? cgroup.ReadMemoryStall() : TimeSpan.Zero };
    }

    /// <summary>A container's processes are all of its cgroup, those of its consoles too.</summary>
    internal IEnumerable<int> ListPids(MemoryUser user) => user.ConsolePids
        ?? (index.TryGet(user.Id)?.Snapshot.Container is { } container ? services.CgroupOf(user.Id, container.HostConfig).ListPids() : []);

    internal long ReadLargestProcess(MemoryUser user) =>
        ListPids(user).Select(ProcessMemory.Read).Max(process => process?.Bytes + process?.SharedBytes) ?? 0;

    /// <summary>
    /// Kills at once: a program that cleans up needs the memory that the node lacks. A console loses only its largest process, whose parent
    /// collects it. Killed orphans would pass to the container's first process, and PostgreSQL takes such a child for a crash of its own.
    /// </summary>
    internal async Task EvictAsync(MemoryUser victim, CancellationToken stop)
    {
        if (victim.ConsolePids is [var pid, ..])
            PidFd.Kill(pid, Signals.Kill);
        else if (services.RunningSteps.TryGetValue(victim.Id, out var step))
            await step.EvictAsync(stop);
        else if (index.TryGet(victim.Id) is { } supervisor)
            await supervisor.EvictAsync();
    }

    private MemoryUser Describe(ContainerSnapshot running)
    {
        var host = running.Container.HostConfig;
        return new(MemoryUser.NameOf(running.Container), 0)
        {
            Key = FormattableString.Invariant($"{running.Id}/{running.State.Pid}"), Id = running.Id,
            IsDisposable = TaskLabels.IsPreview(running.Container), IsNew = IsRecent(running.State.StartedAt),
            HasOwnScore = host.OomScoreAdj != 0, IsExempt = host.OomScoreAdj < 0 || host.OomKillDisable == true,
        };
    }

    /// <param name="common">The properties that all consoles of the container share.</param>
    private List<MemoryUser> ListConsoles(MemoryUser common, List<Exec> sessions, CgroupReader cgroup)
    {
        var open = sessions.FindAll(exec => exec.State.Stage == ExecStage.Running);
        if (open.Count == 0)
            return [];
        var bySession = cgroup.ListPids().Select(ProcessMemory.Read).OfType<ProcessMemory>()
            .OrderByDescending(process => process.Bytes).ToLookup(process => process.Session);
        return
        [
            .. from session in open
               let processes = bySession[session.State.Pid].ToList()
               where processes.Count > 0
               select common with
               {
                   Key = session.Id, Bytes = processes.Sum(process => process.Bytes), IsNew = IsRecent(session.StartedAt),
                   ConsolePids = processes.ConvertAll(process => process.Pid),
               },
        ];
    }

    /// <summary>A clock that was set back does not keep a program new.</summary>
    private bool IsRecent(DateTimeOffset? start) => (services.Time.GetUtcNow() - start)?.Duration() < OomScorePlan.ArrivalTime;
}
