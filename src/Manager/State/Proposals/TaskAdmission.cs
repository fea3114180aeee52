using System.Globalization;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Refuses commands that would make the services ask for more tasks than <see cref="TaskLimit.Wanted"/>. An instance also counts the
/// commands that are on their way to the log, so that concurrent requests cannot pass the limit together.
/// </summary>
internal sealed class TaskAdmission(Func<ClusterState> current)
{
    private const string Advice = "scale down or remove other services, or give every manager more memory";

    private readonly Lock guard = new();
    private long reserved;

    /// <summary>The tasks that all services ask for. A global service counts one for each node.</summary>
    internal static long Asked(ClusterState state) =>
        state.ServiceIndex.Slots + ((long)state.ServiceIndex.Global.Count * state.Nodes.Count);

    /// <summary>The problem of a command that asks for too many tasks; null if the tasks fit, or their sum does not grow.</summary>
    internal static Problem? Check(ClusterState state, Command command) => Check(state, Growth(state, command), 0);

    /// <summary>The sentence for the operator of a cluster that is over its limit; null if it is not.</summary>
    internal static string? DescribeExcess(ClusterState state) => Asked(state) <= TaskLimit.Wanted(state) ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"the services ask for {Asked(state):N0} tasks, but the limit is {TaskLimit.Wanted(state):N0} ({Source(state)}), so some tasks may not be created: {Advice}");

    /// <summary>Counts the command's additional tasks until <see cref="Release"/>, or returns the refusal.</summary>
    internal Refusal? Reserve(Command command, out long tasks)
    {
        tasks = 0;
        if (command is not (CreateService or UpdateService or DeployStack or RestoreService or RestoreStack or SetStackStopped))
            return null;
        lock (guard)
        {
            // Read under the lock: a command that has been released is in this state.
            var state = current();
            var growth = Growth(state, command);
            if (Check(state, growth, reserved) is { } problem)
                return new(RefusalKind.Invalid, [problem]);
            reserved += tasks = Math.Max(0, growth);
            return null;
        }
    }

    /// <summary>The command was applied, or its proposal has failed.</summary>
    internal void Release(long tasks)
    {
        lock (guard)
            reserved -= tasks;
    }

    private static Problem? Check(ClusterState state, long growth, long underWay)
    {
        if (growth <= 0)
            return null;
        var (total, limit) = (Asked(state) + underWay + growth, TaskLimit.Wanted(state));
        return total <= limit ? null : new("", string.Create(
            CultureInfo.InvariantCulture,
            $"the services would ask for {total:N0} tasks, {growth:N0} more than now, but the limit is {limit:N0} ({Source(state)}): {Advice}"));
    }

    private static string Source(ClusterState state) => TaskLimit.Smallest(state) is { Description: { } node } manager
        ? string.Create(CultureInfo.InvariantCulture, $"manager {node.Hostname} may use {TaskLimit.HeapBytes(manager) >> 20:N0} MiB")
        : "no manager has reported its memory";

    private static long Growth(ClusterState state, Command command) => command switch
    {
        CreateService create when !state.Services.ContainsKey(create.Id) => Tasks(state, create.Spec),
        UpdateService update when state.Services.GetValueOrDefault(update.Id) is { PendingDelete: false } service =>
            Tasks(state, update.Rollback ? service.PreviousSpec ?? service.Spec : update.Spec) - Tasks(state, service.Spec),
        DeployStack deploy => deploy.Spec.Services.Sum(spec => Tasks(state, spec)) - Replaced(state, deploy).Sum(s => Tasks(state, s.Spec)),
        RestoreService or RestoreStack or SetStackStopped => Asked(Apply.CommandApplier.DryRun(state, command).State) - Asked(state),
        _ => 0,
    };

    /// <summary>The services that the stack updates or prunes.</summary>
    private static IEnumerable<Service> Replaced(ClusterState state, DeployStack deploy) =>
        deploy.Spec.Services.Select(spec => state.ServiceIndex.Named(spec.Name)).OfType<Service>()
            .UnionBy(state.ServiceIndex.InStack(deploy.Name).Where(old => deploy.Spec.Removes(old.Spec.Name)), service => service.Id);

    private static long Tasks(ClusterState state, ServiceSpec spec) => spec.Mode.IsGlobal
        ? state.Nodes.Count
        : ServiceIndex.SlotsOf(spec.Mode, ReplicaCount.After(state.ServiceIndex.Named(spec.Name), spec));
}
